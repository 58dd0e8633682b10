import { AppError } from '@tocsin/common/errors/app-error';
import type { Log } from '@tocsin/common/log/log';
import type { HttpClientOptions } from '@tocsin/http/client/http-client.client';
import { openWebGuard, type WebGuard } from '@tocsin/http/server/web-guard.service';
import { alertmanagerAt } from '@tocsin/prometheus-config/discovery/discovered-endpoints';
import type { RemoteWriteConfig } from '@tocsin/prometheus-config/remote-write-config';
import { withRemoteWriteUrls } from '@tocsin/prometheus-config/remote-write.schema';
import { diskMap, redisMap } from '@tocsin/state/values/stored-map.store';
import type { KubernetesRulesService } from '../kubernetes/kubernetes-rules.service';
import { type LoadedResources, RuleResources } from '../kubernetes/rule-resources.loader';
import {
  type EvaluatorFiles,
  type FileOptions,
  type LoadedFiles,
  loadEvaluatorFiles,
} from '../reload/evaluator-files.loader';
import type { RuleParseOptions } from '../rules/parse-rule-files';
import { RuleFiles } from '../rules/rule-files.service';
import { ValidRulesService } from '../rules/valid-rules.service';
import type { EvaluatorOptions } from './evaluator-options';

export interface LoadedEvaluator {
  readonly options: EvaluatorOptions;
  readonly startedAtMs: number;
  readonly http: HttpClientOptions;
  readonly guard: WebGuard | null;
  readonly files: EvaluatorFiles;
  readonly resources: LoadedResources;
  /** Null: no rules come from the Kubernetes API. */
  readonly kubernetes: KubernetesRulesService | null;
  readonly validRules: readonly ValidRulesService[];
  /** Reads the files again. */
  readonly reload: () => Promise<LoadedFiles>;
  /** Reads the rules of resources again. */
  readonly loadResources: (parsing: RuleParseOptions) => Promise<LoadedResources>;
}

/** The configuration or a rule file is invalid; the message lists all errors. */
const RULES_INVALID = 'rules.invalid';

/** The log message of all warnings about files and resources. */
const WARNING = 'Configuration has warnings';

/** Reads all files. Throws if one is invalid, unless the last valid rules can replace it. */
export async function loadEvaluator(options: EvaluatorOptions): Promise<LoadedEvaluator> {
  const { backend, log, build } = options;
  const { clock } = backend;
  const startedAtMs = clock.nowMs();
  const http = { userAgent: `Tocsin/${build.version}`, clock, environment: process.env };
  const guard = openWebGuard(options.webConfigFile, clock, log);
  const [validFiles, validResources] = [openValidRules(options, 'files'), openValidRules(options, 'resources')];
  const kubernetes = await startKubernetes(options, http, validResources);
  const ruleFiles = new RuleFiles(validFiles);
  const reload = (): Promise<LoadedFiles> => loadFiles(options, { http, files: ruleFiles });
  const loaded = await reload();
  const errors = loaded.ok ? await useInMetricsSource(loaded.files, options) : loaded.errors;
  if (!loaded.ok || errors.length > 0) {
    await kubernetes?.stop();
    throw new AppError(RULES_INVALID, errors.join('\n'));
  }
  const { files } = loaded;
  const ofKubernetes = kubernetes && new RuleResources(() => kubernetes.current(), validResources);
  const loadResources = async (parsing: RuleParseOptions): Promise<LoadedResources> => {
    if (ofKubernetes === null) return { groups: [], errors: [], newWarnings: [] };
    const loadedResources = await ofKubernetes.load(parsing);
    logResourceProblems(loadedResources, log);
    return loadedResources;
  };
  const resources = await loadResources(files.parsing);
  const groups = [...files.groups, ...resources.groups];
  log.info('Completed loading of configuration and rules', {
    groups: groups.length,
    rules: groups.reduce((sum, { rules }) => sum + rules.length, 0),
  });
  const validRules = [validFiles, validResources];
  return { options, startedAtMs, http, guard, files, resources, kubernetes, validRules, reload, loadResources };
}

/** The metrics source has read the configuration file earlier, before its data: it may have changed since. Returns errors. */
async function useInMetricsSource(
  { config }: EvaluatorFiles,
  { metricsSource }: EvaluatorOptions,
): Promise<readonly string[]> {
  if (!metricsSource || metricsSource.configText === config.text) return [];
  const error = await metricsSource.reload(config.text);
  return error === null ? [] : [error];
}

function logResourceProblems({ errors, newWarnings }: LoadedResources, log: Log): void {
  for (const warning of newWarnings) log.warn(WARNING, { finding: warning });
  for (const { text, keepsRules } of errors) {
    const message = keepsRules
      ? 'A resource is invalid: its last valid rules are used'
      : 'A resource is invalid: none of its rules are evaluated';
    log.error(message, { err: text });
  }
}

function openValidRules({ backend, log }: EvaluatorOptions, source: 'files' | 'resources'): ValidRulesService {
  const store =
    backend.kind === 'embedded'
      ? diskMap(backend.store, backend.store.textTable(`valid-rules-${source}`))
      : redisMap(backend.redis.commands, backend.keys.validRules(source));
  return new ValidRulesService(store, backend.clock, log);
}

/** Throws if there are no rules: their alerts would resolve. */
async function startKubernetes(
  { kubernetes = null, stopping, backend: { clock }, log }: EvaluatorOptions,
  http: HttpClientOptions,
  saved: ValidRulesService,
): Promise<KubernetesRulesService | null> {
  if (kubernetes === null) return null;
  const { KubernetesRulesService } = await import('../kubernetes/kubernetes-rules.service');
  const service = new KubernetesRulesService(kubernetes, { http, clock, log });
  const failure = await service.start(kubernetes.startLimitMs ?? 60_000, stopping);
  if (failure === null) return service;
  if (stopping?.aborted || (await saved.all()).size === 0) {
    await service.stop();
    throw new Error(`cannot list PrometheusRule resources: ${failure}`);
  }
  log.error('The Kubernetes API is unavailable: the last valid rules of its resources are used', { err: failure });
  return service;
}

/** Adds the Alertmanagers and remote write targets of flags to those of the configuration file. */
async function loadFiles(
  options: EvaluatorOptions,
  sources: Pick<FileOptions, 'http' | 'files'>,
): Promise<LoadedFiles> {
  const alertmanagers = options.notifierUrls.map((url) => alertmanagerAt(url));
  const loaded = await loadEvaluatorFiles({
    ...options,
    ...sources,
    alertmanagers,
    scraping: options.metricsSource ? 'scrapes' : 'does not scrape',
    lookbackMs: options.metricsSource?.lookbackMs ?? Infinity,
    lateMs: options.metricsSource?.lateMs ?? Infinity,
    // Nothing is known about another datasource.
    retentionMs: (options.datasource === null && options.metricsSource?.retentionMs) || Infinity,
  });
  if (!loaded.ok) return loaded;
  const { files } = loaded;
  for (const warning of files.warnings) options.log.warn(WARNING, { finding: warning });
  if (files.ruleFileErrors.length > 0) {
    options.log.error('Rule files are invalid: the last valid ones are used', { err: files.ruleFileErrors.join('\n') });
  }
  const targets = withRemoteWriteUrls(files.config.remoteWrites, options.remoteWriteUrls);
  const remoteWrites = writesOfRules(options, targets);
  return { ok: true, files: { ...files, config: { ...files.config, remoteWrites } } };
}

/** The remote write targets that the evaluator sends the series of rules to. The built-in metrics source sends all that it
 *  stores itself, and with it the series of the rules that it evaluates. */
function writesOfRules(
  { metricsSource, datasource }: EvaluatorOptions,
  targets: readonly RemoteWriteConfig[],
): readonly RemoteWriteConfig[] {
  if (!metricsSource) return targets;
  // Both have metrics about their targets, so these need different names.
  return datasource === null ? [] : targets.map((target) => ({ ...target, name: `${target.name}-rules` }));
}
