// Checks the values of the evaluator's flags. Every server loads this file, even a notifier, so keep it light.
export { parseSystemAlerts } from '../evaluation/system-alerts/system-rules';
export { findClusterApi, type KubernetesOptions } from '../rules/kubernetes/kubernetes-options';
export { MISSING_DATA_POLICIES } from '../rules/rule-group';
export type { QueueUse } from '../sending/own-notifiers.client';
