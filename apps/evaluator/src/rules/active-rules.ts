import type { RelabelConfig } from '@tocsin/labels/relabel/relabel';
import type { AlertmanagerConfig } from '@tocsin/prometheus-config/prometheus-config';
import type { RuleGroup } from './rule-group';
import type { ExternalSettings } from './rule-template';

/** The rules in use, and the settings that label their alerts. A reload changes them, so read them on each use. */
export abstract class ActiveRules {
  /** The configured groups, without the group of built-in alerts. */
  abstract readonly groups: readonly RuleGroup[];
  abstract readonly external: ExternalSettings;
  /** The value of `alerting.alert_relabel_configs`. */
  abstract readonly relabelConfigs: readonly RelabelConfig[];
  /** The entries of `alerting.alertmanagers`, which may relabel alerts too. Defaults to none. */
  abstract readonly alertmanagers?: readonly AlertmanagerConfig[];
}

/** No groups, external labels, or relabeling. Dry runs start from this and replace what they have. */
export const NO_ACTIVE_RULES: ActiveRules = { groups: [], external: { labels: {}, url: '' }, relabelConfigs: [] };
