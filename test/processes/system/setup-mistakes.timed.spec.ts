import { setTimeout as sleep } from 'node:timers/promises';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { describe, expect, it } from 'vitest';
import { clockOffBy } from '../../support/fake-time';
import { LOCK_LIMIT_MS } from '../../support/quick-start-lock';
import { ALERT, Setup, toRuleFile } from '../../support/setup';
import { waitFor } from '../../support/wait-for';

/** The exit codes of `tocsin status`. */
const [PASSES, FAILS, PENDING] = [0, 1, 4];

interface Row {
  readonly name: string;
  /** Starts the servers, and returns the notifier. */
  readonly start: (setup: Setup) => Promise<{ url: string }>;
  readonly code: number;
  readonly says: RegExp;
  /** An alert that must arrive. */
  readonly notifies?: Readonly<Record<string, string>>;
  /** Makes the status pass, without a restart. */
  readonly repair?: (setup: Setup) => unknown;
}

const RECORDING = { record: 'job:queue:sum', expr: 'vector(5)' };
const ON_RECORDING = toRuleFile(RECORDING, { alert: 'QueueTooLong', expr: 'job:queue:sum > 1' });
const NEW_RULES = toRuleFile({ ...ALERT, expr: 'queue_length > 2' });
const NOT_CONNECTED =
  /alerts don't reach this notifier\. On evaluator \S+, set --notifier\.url, or use the same REDIS_URL/;
const WORKS = { code: PASSES, says: /^Monitoring is working/, notifies: { alertname: 'QueueTooLong' } };

const MISTAKES: Row[] = [
  {
    name: 'an evaluator without REDIS_URL',
    start: async (setup) => setup.notifier([await setup.evaluator()], { redis: await setup.redis() }),
    code: FAILS,
    says: NOT_CONNECTED,
  },
  {
    name: 'an evaluator on another Redis database',
    start: async (setup) => {
      const redis = await setup.redis();
      return setup.notifier([await setup.evaluator({ redis: { ...redis, url: `${redis.url}/9` } })], { redis });
    },
    code: FAILS,
    says: NOT_CONNECTED,
  },
  {
    name: 'a second evaluator without REDIS_URL',
    start: async (setup) => {
      const redis = await setup.redis();
      return setup.notifier([await setup.evaluator({ redis }), await setup.evaluator()], { redis });
    },
    code: FAILS,
    says: /alerts don't reach this notifier\. On evaluator \S+ \(\S+\), set --notifier\.url/,
  },
  {
    name: 'a pattern that matches no rule file',
    start: (setup) => setup.standalone({ ruleFile: setup.directory.file('*.rules') }),
    code: PENDING,
    says: /No file matches --rule\.file or rule_files\. On evaluator/,
  },
  {
    name: 'an evaluator that may not use the notifier in its process',
    start: (setup) => setup.standalone({ flags: ['--notifier.queue=never'] }),
    code: FAILS,
    says: /On evaluator \S+, remove --notifier\.queue=never/,
  },
  {
    name: 'a wrong URL of the notifier',
    start: async (setup) => setup.notifier([await setup.evaluator({ flags: ['--notifier.url=http://127.0.0.1:1'] })]),
    code: FAILS,
    says: /On evaluator \S+, correct --notifier\.url/,
  },
  {
    name: 'a built-in store that has only the results of rules',
    start: (setup) => setup.withBuiltInStore({ rules: ON_RECORDING }),
    notifies: WORKS.notifies,
    code: PENDING,
    says: /store is empty\. On evaluator \S+, set --datasource\.url/,
    repair: (setup) => fetch(`${setup.evaluatorUrl}/metrics/job/mail`, { method: 'PUT', body: 'queue_length 5\n' }),
  },
  {
    name: 'an alert that reads a skipped recording',
    start: (setup) => setup.standalone({ rules: ON_RECORDING }),
    code: FAILS,
    says: /QueueTooLong reads job:queue:sum.* On evaluator \S+, set --remote-write\.url/,
    repair: (setup) => setup.metrics.push(RECORDING.record),
  },
  {
    name: 'a missing secret file',
    start: (setup) => setup.standalone({ config: setup.toConfig({ url_file: setup.directory.file('url') }) }),
    code: FAILS,
    says: /to ops need a secret .* On notifier \S+, fix the file \S+url /,
    repair: (setup) => setup.directory.write('url', setup.sink.url),
  },
  {
    name: 'a secret file that only another notifier lacks',
    start: async (setup) => {
      const options = { redis: await setup.redis(), config: setup.toConfig({ url_file: 'url' }) };
      setup.directory.write('url', setup.sink.url);
      await setup.notifier([], options);
      return setup.notifier([], { ...options, directory: setup.directory });
    },
    code: FAILS,
    says: /On notifier \S+ \(\S+\), fix the file url /,
  },
  {
    name: 'a policy whose receiver is gone',
    start: (setup) => {
      const policies = 'escalation_policies: { db: { steps: [{ notify: [receiver: ops] }] } }';
      return setup.standalone({ flags: [`--oncall.file=${setup.directory.write('oncall.yml', policies)}`] });
    },
    code: FAILS,
    says: /^Monitoring needs attention\.\n- 1 setting is ignored.* On notifier \S+, correct \S+oncall\.yml:1:.*"db"/,
  },
  {
    name: 'an evaluator that was not reloaded for five minutes',
    start: async (setup) => {
      const { notifier, reloaded } = await setup.clusterWithMovableClock();
      const { clock } = notifier;
      const startMs = clock.nowMs();
      setup.writeRules(NEW_RULES);
      await reloaded.reload();
      // The steps are shorter than the lifetime of a heartbeat.
      while (!setup.hasNotified({ alertname: 'TocsinRulesDiffer' }) && clock.nowMs() - startMs < 900_000) {
        clock.move(1_000);
        await sleep(5);
        await notifier.waitForCommands();
      }
      expect(clock.nowMs() - startMs).toBeGreaterThanOrEqual(300_000);
      return notifier;
    },
    notifies: { alertname: 'TocsinRulesDiffer', severity: 'warning' },
    code: FAILS,
    says: /^- Evaluators have different versions of rule group app\. On evaluator a and evaluator b, deploy the same/m,
  },
  ...[-300, 60].map((seconds): Row => ({
    name: `a clock that is ${seconds} seconds from that of Redis`,
    start: async (setup) => setup.notifier([], { redis: await setup.redis(), env: clockOffBy(seconds) }),
    notifies: { alertname: 'TocsinClocksDiffer', severity: 'warning' },
    code: FAILS,
    says: /^Monitoring needs attention\.\n- The clock of Redis is (5m ahead|1m behind).*either clock may be wrong/,
  })),
  {
    name: 'no integration in any receiver',
    start: (setup) => setup.standalone({ config: 'route: { receiver: ops }\nreceivers: [{ name: ops }]' }),
    code: PENDING,
    says: /No receiver in use has an integration\. On notifier/,
  },
  {
    name: 'a scrape job with unsupported service discovery',
    start: (setup) => {
      const jobs = 'scrape_configs: [{ job_name: pods, kubernetes_sd_configs: [{ role: pod }] }]';
      return setup.withBuiltInStore({ flags: [`--evaluator.config.file=${setup.directory.write('jobs.yml', jobs)}`] });
    },
    code: FAILS,
    says: /On evaluator \S+, correct \S+jobs\.yml:1:.*kubernetes_sd_configs/,
  },
];

const HARMLESS: Row[] = [
  {
    name: "the README's first run",
    start: async (setup) => {
      const notifier = await setup.quickStart();
      await expectNoFailure(notifier, () => waitForStatus(notifier, WORKS));
      return notifier;
    },
    code: PASSES,
    says: WORKS.says,
  },
  {
    name: 'an evaluator that has only the URL of the notifier',
    start: async (setup) => {
      const configFile = setup.directory.write('prometheus.yml', '{}');
      const evaluator = await setup.evaluator({ flags: [`--config.file=${configFile}`] });
      const notifier = await setup.notifier([evaluator]);
      const alertmanagers = [{ static_configs: [{ targets: [new URL(notifier.url).host] }] }];
      setup.directory.write('prometheus.yml', JSON.stringify({ alerting: { alertmanagers } }));
      setup.writeRules(toRuleFile({ ...ALERT, labels: { team: 'mail' } }));
      await reload(evaluator);
      return notifier;
    },
    ...WORKS,
  },
  {
    name: 'a skipped recording that no alert reads',
    start: (setup) => setup.standalone({ rules: toRuleFile(RECORDING, ALERT) }),
    ...WORKS,
    says: /rules +ok +1 evaluated, 1 skipped/,
  },
  {
    name: 'a skipped recording that the datasource records too, but that is empty',
    start: (setup) => {
      setup.datasource.recordings.push(RECORDING.record);
      return setup.standalone({ rules: ON_RECORDING });
    },
    code: PASSES,
    says: WORKS.says,
  },
  {
    name: 'a clock that is 30 seconds from that of Redis',
    start: async (setup) => setup.standalone({ redis: await setup.redis(), env: clockOffBy(30) }),
    ...WORKS,
  },
  {
    name: 'a rolling restart',
    start: async (setup) => {
      const { notifier, evaluators } = await setup.cluster();
      await waitForStatus(notifier, WORKS);
      await expectNoFailure(notifier, async () => {
        for (const evaluator of evaluators) {
          await evaluator.process.stop(30_000);
          await evaluator.restart();
        }
      });
      return notifier;
    },
    ...WORKS,
  },
  {
    name: 'a rolling reload of evaluators with different variables and external labels',
    start: async (setup) => {
      const { notifier, evaluators } = await setup.cluster();
      await waitForStatus(notifier, WORKS);
      await expectNoFailure(notifier, async () => {
        setup.writeRules(toRuleFile({ ...ALERT, annotations: { zone: '%{ZONE}' } }));
        await reload(evaluators[1]);
        await waitForStatus(notifier, { code: PENDING, says: /configuration +pending +Rules differ/ });
        await reload(evaluators[0]);
      });
      return notifier;
    },
    ...WORKS,
  },
];

function reload({ evaluatorUrl }: { evaluatorUrl: string }): Promise<Response> {
  return fetch(`${evaluatorUrl}/-/reload`, { method: 'POST' });
}

async function waitForStatus({ url }: { url: string }, { code, says }: Pick<Row, 'code' | 'says'>): Promise<void> {
  let printed = '';
  const matches = async (): Promise<boolean> => {
    const status = await tocsin('status', `--notifier.url=${url}`);
    printed = status.out;
    return status.code === code && says.test(printed);
  };
  await waitFor(() => `exit code ${code} and ${says}, but got:\n${printed}`, matches, {
    limitMs: 60_000,
    everyMs: 300,
  });
}

/** Runs `tocsin status` throughout a change. */
async function expectNoFailure({ url }: { url: string }, change: () => Promise<void>): Promise<void> {
  const changed = change().then(() => true);
  const failures: string[] = [];
  do {
    const { code, out } = await tocsin('status', `--notifier.url=${url}`);
    if (code === FAILS) failures.push(out);
  } while (!(await Promise.race([changed, sleep(100, false)])));
  expect(failures).toEqual([]);
}

describe.concurrent('tocsin status', () => {
  it.each([...MISTAKES, ...HARMLESS].map((row) => [row.code, row.name, row] as const))(
    'exits with %i for %s',
    async (_code, _name, row) => {
      const setup = await Setup.create();
      try {
        const notifier = await row.start(setup);
        const { notifies, repair } = row;
        if (notifies) await waitFor('the notification', () => setup.hasNotified(notifies), { limitMs: 60_000 });
        await waitForStatus(notifier, row);
        if (repair === undefined) return;
        await repair(setup);
        await waitForStatus(notifier, WORKS);
      } finally {
        await setup.stop();
      }
    },
    LOCK_LIMIT_MS,
  );
});
