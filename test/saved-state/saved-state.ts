import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { type Log, nullLog } from '@tocsin/common/log/log';
import { startEvaluator } from '@tocsin/evaluator/main';
import { aDatasource } from '@tocsin/evaluator/testing/a-datasource';
import { DEFAULT_OPTIONS } from '@tocsin/notifier/app/testing/default-options';
import { type RunningNotifier, startNotifier } from '@tocsin/notifier/main';
import { loadState } from '@tocsin/state/disk/load-state.service';
import { type Backend, openBackend } from '@tocsin/state/instance/backend';
import { Redis } from 'ioredis';
import { MovableClock } from '../in-process/support/movable-clock';
import { waitForApi } from '../support/alertmanager-api';
import { startRedis } from '../support/redis';
import { Started } from '../support/started';
import { TempDirectory } from '../support/temp-directory';
import type { Answers } from './answers';
import { FakeReceivers } from './fake-receivers';
import { loadKeys, saveKeys } from './redis-keys-file';

/** Where the state is kept. */
export type Mode = 'embedded' | 'redis';

/** Relative to the checkout, because the path of a rule file is part of the identity of its rule groups. */
const FOLDER = 'test/saved-state';

/** Names of stored fields that were added after release 0.5.0. A renamed field does not belong here. */
const ADDED_FIELDS: ReadonlySet<string> = new Set([
  'failover',
  'failures',
  'timeouts',
  'unfinished',
  'deferred',
  'missedRecipients',
  'messageId',
  // The facts of timeline events.
  'cause',
  'silences',
  'alertName',
  'ruleName',
  'names',
  'progress',
  'hasNoStepsLeft',
  'downSinceMs',
  // The settings with which a rule group has sent its alerts.
  ...['labelings', 'settings', 'usedAtMs', 'externalLabels', 'relabelConfigs', 'alertmanagerRelabelConfigs'],
  // What the checks of a missing alert have found.
  ...['evidence', 'uncheckedAfterMs'],
  // How `saveKeys` writes a block of history.
  'base64',
  // The request that a program did not accept.
  ...['groupId', 'request', 'body', 'totalBytes', 'isTruncated', 'isRedacted'],
  // The keys in that request's body, which is stored as text.
  ...['version', 'status', 'startsAt', 'endsAt', 'notification_reason'],
  ...['commonLabels', 'commonAnnotations', 'externalURL', 'truncatedAlerts'],
]);

/** Names of optional fields that all versions write, and that the recorded states happen to lack. */
const RARE_FIELDS: ReadonlySet<string> = new Set([
  'muted',
  'returnsAtMs',
  'suppression',
  // The timeline records it if Redis stalls during a test.
  'redis',
]);

/** The paths of the files that a state was recorded with. */
interface ConfigFiles {
  readonly config: string;
  readonly onCall: string;
  readonly evaluatorConfig: string;
  readonly rules: string;
}

/** This version's applications on the state that an earlier version left. */
export class SavedState {
  private readonly running = new Started();
  private notifier: RunningNotifier | null = null;

  private constructor(
    /** What the APIs of the earlier version answered. */
    readonly answers: Answers,
    /** Began when the state was recorded, so that the state never ages. */
    readonly clock: MovableClock,
    readonly receivers: FakeReceivers,
    private readonly mode: Mode,
    private readonly place: Place,
    private readonly backend: Backend,
    private readonly fieldsBefore: ReadonlySet<string>,
    private readonly files: ConfigFiles,
    private readonly log: Log,
  ) {
    void this.running.add({ stop: () => backend.close() });
  }

  /** Copies a recorded state into a new folder or Redis. `edit`: changes the text of the configuration file first. */
  static async load(
    started: Started,
    version: string,
    mode: Mode,
    { edit = (config: string): string => config, log = nullLog } = {},
  ): Promise<SavedState> {
    const saved = (name: string) => readFileSync(`${FOLDER}/${version}/${name}`);
    const answers = JSON.parse(saved(`${mode}.answers.json`).toString()) as Answers;
    const clock = new MovableClock();
    const setBack = () => clock.move(answers.recordedAtMs - clock.nowMs());
    setBack();
    const receivers = await started.add(FakeReceivers.start());
    const addressed = (text: string) => receivers.fillInAddresses(text);

    const temp = await started.add(new TempDirectory());
    const place =
      mode === 'embedded'
        ? restoreFolder(temp.file('data'), version)
        : await restoreRedis(started, addressed(saved('redis.jsonl').toString()));
    const fieldsBefore = fieldNamesIn(await place.values());
    // A Redis that stalls on a busy machine must not fail a start, a request, or a shutdown.
    const opened = await openBackend({ ...place, clock, log, redisCommandTimeoutMs: 60_000 });
    // The clock of a Redis cannot be moved.
    const backend: Backend = opened.kind === 'redis' ? { ...opened, clock, skewMs: () => 0 } : opened;
    const files = {
      onCall: temp.write('oncall.yml', addressed(saved('oncall.yml').toString())),
      config: temp.write('alertmanager.yml', edit(addressed(saved('alertmanager.yml').toString()))),
      evaluatorConfig: temp.write('evaluator.yml', addressed(saved('evaluator.yml').toString())),
      rules: `${FOLDER}/${version}/rules.yml`,
    };
    // On a busy machine, restoring can take as long as an outage, which would change when alerts end.
    setBack();
    return started.add(new SavedState(answers, clock, receivers, mode, place, backend, fieldsBefore, files, log));
  }

  /** Returns its address. */
  async startNotifier(): Promise<string> {
    const { backend, files, log } = this;
    const options = { ...DEFAULT_OPTIONS, configFile: files.config, onCallFile: files.onCall };
    this.notifier = await this.running.add(startNotifier({ ...options, instance: 'notifier', backend, log }));
    await waitForApi(this.notifier.url);
    return this.notifier.url;
  }

  /** Returns its address. Without a datasource it shows the rules, but evaluates none. */
  async startEvaluator(datasourceUrl: string | null): Promise<string> {
    const { backend, mode, notifier, files, log } = this;
    const { listen, build, hostname } = DEFAULT_OPTIONS;
    const evaluator = startEvaluator({
      configFile: files.evaluatorConfig,
      ruleFiles: [files.rules],
      ruleTemplates: [],
      onNoData: null,
      noDataGraceMs: 3_600_000,
      maxConcurrentRules: 0,
      addsGroupLabel: false,
      ruleLanguage: 'promql',
      datasource: datasourceUrl === null ? null : aDatasource(datasourceUrl),
      datasourcePublicUrl: null,
      rulesPerQuery: 1,
      servesQueries: false,
      flags: {},
      notifierUrls: [],
      notifierQueue: 'auto',
      remoteWriteUrls: [],
      resendDelayMs: 60_000,
      forOutageToleranceMs: 3_600_000,
      listen,
      externalUrl: undefined,
      webConfigFile: null,
      build,
      hostname,
      instance: 'evaluator',
      backend,
      log,
      // With Redis alerts go through the job queue, as between two processes.
      ...(mode === 'embedded' && notifier !== null && { notifier }),
    });
    return (await this.running.add(evaluator)).url;
  }

  /** Stops the applications, and returns the names of stored fields that the earlier version did not write and that are not
   *  known otherwise. */
  async newFields(): Promise<readonly string[]> {
    await this.stop();
    const fields = fieldNamesIn(await this.place.values());
    return [...fields].filter(
      (name) => ![this.fieldsBefore, ADDED_FIELDS, RARE_FIELDS].some((known) => known.has(name)),
    );
  }

  stop(): Promise<void> {
    return this.running.stopAll();
  }
}

/** Where a state was restored to. */
interface Place {
  readonly redisUrl: string | null;
  readonly redisPrefix: string;
  readonly storagePath: string;
  /** All that is stored. Only while no application runs on it. */
  values(): Promise<string>;
}

function restoreFolder(storagePath: string, version: string): Place {
  mkdirSync(storagePath, { recursive: true });
  for (const file of globSync(`${FOLDER}/${version}/*.sqlite.gz`)) {
    writeFileSync(`${storagePath}/${basename(file, '.gz')}`, gunzipSync(readFileSync(file)));
  }
  const values = async () => {
    const { tables } = loadState(storagePath, false, nullLog);
    return [...tables.values()].flatMap((rows) => [...rows.values()]).join('\n');
  };
  return { redisUrl: null, redisPrefix: '', storagePath, values };
}

async function restoreRedis(started: Started, keys: string): Promise<Place> {
  const { url, prefix } = await started.add(startRedis());
  const redis = new Redis(url);
  await started.add({ stop: async () => redis.disconnect() });
  await loadKeys(redis, prefix, keys);
  return { redisUrl: url, redisPrefix: prefix, storagePath: '', values: () => saveKeys(redis, prefix) };
}

/** Most values are JSON, some of it inside other JSON. Keys that are IDs, such as those of rules, are no fields. */
function fieldNamesIn(values: string): Set<string> {
  return new Set(Array.from(values.matchAll(/\b(?![0-9a-f]{16,}\b)(\w+)\\*":/g), ([, name = '']) => name));
}
