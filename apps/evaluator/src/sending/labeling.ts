import { filterEntries, mapValues } from '@tocsin/common/records';
import { labels } from '@tocsin/common/stored.schema';
import { fnv1a64Hex } from '@tocsin/labels/fingerprint';
import { createLabels, type Labels, sortedNames } from '@tocsin/labels/label-set';
import { ACTIONS, type RelabelConfig } from '@tocsin/labels/relabel/relabel';
import { compileRelabelRegex, type RelabelRegex } from '@tocsin/labels/relabel/relabel-regex';
import type { AlertmanagerConfig } from '@tocsin/prometheus-config/prometheus-config';
import * as z from 'zod';
import type { ActiveRules } from '../rules/active-rules';

/** The settings that turn an alert's own labels into those with which it is sent, in the order in which they apply. */
export interface Labeling {
  readonly externalLabels: Labels;
  /** The value of `alerting.alert_relabel_configs`. */
  readonly relabelConfigs: readonly RelabelConfig[];
  /** The `alert_relabel_configs` of each entry of `alerting.alertmanagers`, by `identifyAlertmanager`. */
  readonly alertmanagerRelabelConfigs: Readonly<Record<string, readonly RelabelConfig[]>>;
}

/** The entry of `Instance.details` that has the result of `hashLabeling`. Version 0.7.0 doesn't publish it. */
export const LABELING_HASH = 'labeling';

/** Returns the labeling that is configured at this moment. */
export function getLabeling({ external, relabelConfigs, alertmanagers = [] }: ActiveRules): Labeling {
  const alertmanagerRelabelConfigs = Object.fromEntries(
    alertmanagers.map((config) => [identifyAlertmanager(config), config.alertRelabelConfigs]),
  );
  return { externalLabels: external.labels, relabelConfigs, alertmanagerRelabelConfigs };
}

/** Returns an ID for an entry of `alerting.alertmanagers` that depends on its targets, and not on its position. */
export function identifyAlertmanager({ discoveries, alertsPath, relabelConfigs }: AlertmanagerConfig): string {
  return fnv1a64Hex(JSON.stringify([discoveries, alertsPath, relabelConfigs]));
}

/** Serializes a labeling as JSON. Equal settings give the same text. */
export function encodeLabeling({ externalLabels, relabelConfigs, alertmanagerRelabelConfigs }: Labeling): string {
  const encode = (configs: readonly RelabelConfig[]) => configs.map((one) => ({ ...one, regex: one.regex.pattern }));
  return JSON.stringify({
    externalLabels: createLabels(sortedNames(externalLabels).map((name) => [name, externalLabels[name]!])),
    relabelConfigs: encode(relabelConfigs),
    alertmanagerRelabelConfigs: mapValues(alertmanagerRelabelConfigs, encode),
  });
}

/** Returns a short text by which evaluators compare their labelings. They may differ in where they send alerts. */
export function hashLabeling(labeling: Labeling): string {
  const alertmanagerRelabelConfigs = filterEntries(labeling.alertmanagerRelabelConfigs, (_, { length }) => length > 0);
  return fnv1a64Hex(encodeLabeling({ ...labeling, alertmanagerRelabelConfigs }));
}

/**
 * Parses the result of `encodeLabeling`. Returns null if it is corrupt, which must not stop the group's evaluations.
 */
export function decodeLabeling(text: string): Labeling | null {
  try {
    return storedLabeling.parse(JSON.parse(text));
  } catch {
    return null;
  }
}

function compileStoredRegex(pattern: string): RelabelRegex {
  const compiled = compileRelabelRegex(pattern);
  if (!compiled.ok) throw new Error(compiled.error);
  return compiled.regex;
}

const template = z.array(z.union([z.string(), z.number()]));

const storedConfigs = z.array(
  z.object({
    action: z.enum(ACTIONS),
    sourceLabels: z.array(z.string()),
    separator: z.string(),
    regex: z.string().transform(compileStoredRegex),
    modulus: z.number(),
    targetLabel: z.string(),
    target: template,
    replacement: template,
    nameMode: z.enum(['classic', 'utf8']),
  }),
);

const storedLabeling = z.object({
  externalLabels: labels,
  relabelConfigs: storedConfigs,
  alertmanagerRelabelConfigs: z.record(z.string(), storedConfigs),
});
