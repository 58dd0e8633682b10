import { OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import type { Log } from '@tocsin/common/log/log';
import type { HttpClientOptions } from '@tocsin/http/client/http-client';
import type { RuleParseOptions } from '../parse-rule-files';
import type { ValidRulesStore } from '../valid-rules.store';
import type { KubernetesOptions } from './kubernetes-options';
import type { KubernetesRulesClient } from './kubernetes-rules.client';
import { type LoadedResources, RuleResources } from './rule-resources.loader';

/** The options for reading rules from a Kubernetes cluster. */
export abstract class ClusterOptions {
  /** Where to read `PrometheusRule` resources from. By default, none are read. */
  abstract readonly kubernetes?: KubernetesOptions | null;
  /** Cancels a start that is waiting for the Kubernetes API. */
  abstract readonly stopping?: AbortSignal;
}

/** The rules in the `PrometheusRule` resources of a Kubernetes cluster. */
export abstract class ClusterRules {
  /** Returns false while the Kubernetes API is unavailable. */
  abstract isCurrent(): boolean;
  abstract load(parsing: RuleParseOptions): Promise<LoadedResources>;
  /** Calls `onChange` after resources have changed. */
  abstract follow(onChange: () => void): void;
  abstract stop(): Promise<void>;
}

const NO_CLUSTER: ClusterRules = {
  isCurrent: () => true,
  load: async () => ({ groups: [], errors: [], newWarnings: [] }),
  follow: () => {},
  stop: async () => {},
};

/**
 * Starts watching `PrometheusRule` resources, and waits for the initial list. Throws if the list doesn't arrive and no
 * rules were saved earlier, because starting without the rules would resolve their alerts.
 */
export async function openClusterRules(
  { kubernetes, stopping }: ClusterOptions,
  saved: ValidRulesStore,
  http: HttpClientOptions,
  log: Log,
): Promise<ClusterRules> {
  if (!kubernetes) return NO_CLUSTER;
  const { KubernetesRulesClient } = await import('./kubernetes-rules.client');
  const watch = new KubernetesRulesClient(kubernetes, http, log);
  const failure = await watch.start(kubernetes.startLimitMs ?? 60_000, stopping);
  if (failure !== null) {
    if (stopping?.aborted || (await saved.all()).size === 0) {
      await watch.stop();
      throw new Error(`cannot list PrometheusRule resources: ${failure}`);
    }
    log.error('The Kubernetes API is unavailable: the last valid rules of its resources are used', { err: failure });
  }
  return new WatchedClusterRules(watch, saved);
}

class WatchedClusterRules implements ClusterRules {
  private readonly resources: RuleResources;

  constructor(
    private readonly watch: KubernetesRulesClient,
    saved: ValidRulesStore,
  ) {
    this.resources = new RuleResources(() => watch.current(), saved);
  }

  isCurrent(): boolean {
    return this.watch.isCurrent;
  }

  load(parsing: RuleParseOptions): Promise<LoadedResources> {
    return this.resources.load(parsing);
  }

  follow(onChange: () => void): void {
    this.watch.follow(onChange);
  }

  @OnStop('intake', 'rules of the Kubernetes API')
  stop(): Promise<void> {
    return this.watch.stop();
  }
}
