import { Injectable } from '@nestjs/common';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { ClusterRules } from '../rules/kubernetes/cluster-rules.service';
import { EvaluatorMetrics } from '../rules/metrics/evaluator.metrics';
import { ActiveFiles } from './evaluator-files.loader';

/** Reports the state of the Kubernetes resources on each scrape. */
@Injectable()
export class ConfigMetrics {
  constructor(active: ActiveFiles, cluster: ClusterRules, registry: MetricsRegistry, metrics: EvaluatorMetrics) {
    registry.beforeScrape(() => {
      metrics.all.kubernetesUnavailable.set(Number(!cluster.isCurrent()));
      metrics.all.resourceErrors.set(active.resources.errors.length);
    });
  }
}
