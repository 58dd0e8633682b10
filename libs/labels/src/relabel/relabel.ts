import { createHash } from 'node:crypto';
import { toLower, toUpper } from '@tocsin/go/text/letter-case';
import { isValidLabelName, type LabelNameMode, type Labels, createLabels } from '../label-set';
import type { RelabelRegex, RelabelTemplate } from './relabel-regex';

/** The values of `action` in a Prometheus relabeling rule. */
export const ACTIONS = [
  ...(['replace', 'keep', 'drop', 'keepequal', 'dropequal', 'hashmod'] as const),
  ...(['labelmap', 'labeldrop', 'labelkeep', 'lowercase', 'uppercase'] as const),
] as const;
export type Action = (typeof ACTIONS)[number];

/** One checked rule of a `…relabel_configs` list. Each action uses some of the fields. */
export interface RelabelConfig {
  readonly action: Action;
  /** The labels whose joined values are the rule's input. */
  readonly sourceLabels: readonly string[];
  readonly separator: string;
  readonly regex: RelabelRegex;
  readonly modulus: number;
  readonly targetLabel: string;
  /** `targetLabel`, parsed for references to capture groups. */
  readonly target: RelabelTemplate;
  readonly replacement: RelabelTemplate;
  /** The rule is skipped if it produces a label name that is invalid in this mode. */
  readonly nameMode: LabelNameMode;
}

/**
 * Applies relabeling rules. Null if one of them drops the target or sample. Labels without a value are removed. Source:
 * Prometheus `relabel.Process`.
 */
export function relabel(labels: Labels, configs: readonly RelabelConfig[]): Labels | null {
  if (configs.length === 0) return labels;
  const values = new Map(Object.entries(labels).filter(([, value]) => value !== ''));
  return configs.every((config) => apply(config, values)) ? createLabels(values) : null;
}

/** Applies one rule. False if it drops the target or sample. */
function apply(config: RelabelConfig, values: Map<string, string>): boolean {
  switch (config.action) {
    case 'replace':
      replace(config, values);
      return true;
    case 'keep':
      return config.regex.test(joinSourceLabels(config, values));
    case 'drop':
      return !config.regex.test(joinSourceLabels(config, values));
    case 'keepequal':
      return (values.get(config.targetLabel) ?? '') === joinSourceLabels(config, values);
    case 'dropequal':
      return (values.get(config.targetLabel) ?? '') !== joinSourceLabels(config, values);
    case 'lowercase':
      set(values, config.targetLabel, toLower(joinSourceLabels(config, values)));
      return true;
    case 'uppercase':
      set(values, config.targetLabel, toUpper(joinSourceLabels(config, values)));
      return true;
    case 'hashmod':
      set(values, config.targetLabel, hashMod(joinSourceLabels(config, values), config.modulus));
      return true;
    case 'labelmap':
      for (const [name, value] of [...values]) {
        const [mapped = ''] = config.regex.expand(name, [config.replacement]) ?? [];
        if (mapped !== '') set(values, mapped, value);
      }
      return true;
    case 'labelkeep':
    case 'labeldrop':
      for (const name of [...values.keys()]) {
        if (config.regex.test(name) === (config.action === 'labeldrop')) values.delete(name);
      }
      return true;
  }
}

function replace(config: RelabelConfig, values: Map<string, string>): void {
  const expanded = config.regex.expand(joinSourceLabels(config, values), [config.target, config.replacement]);
  const [target = '', value = ''] = expanded ?? [];
  if (isValidLabelName(target, config.nameMode)) set(values, target, value);
}

function joinSourceLabels({ sourceLabels, separator }: RelabelConfig, values: ReadonlyMap<string, string>): string {
  return sourceLabels.map((name) => values.get(name) ?? '').join(separator);
}

function set(values: Map<string, string>, name: string, value: string): void {
  if (value === '') values.delete(name);
  else values.set(name, value);
}

/** Returns the last eight bytes of the text's MD5 hash modulo `modulus`, as Prometheus does. */
function hashMod(text: string, modulus: number): string {
  return String(createHash('md5').update(text).digest().readBigUInt64BE(8) % BigInt(modulus));
}
