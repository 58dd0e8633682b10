import { createHash } from 'node:crypto';
import { toLower, toUpper } from '@tocsin/go/text/letter-case';
import { isValidLabelName, type LabelNameMode, type Labels, labelsOf } from '../label-set';
import type { RelabelRegex, RelabelTemplate } from './relabel-regex';

/** One checked rule of a `…relabel_configs` list. */
export type RelabelConfig =
  | (RelabelSource & {
      readonly action: 'replace';
      readonly regex: RelabelRegex;
      readonly target: RelabelTemplate;
      readonly replacement: RelabelTemplate;
      /** Other target names are ignored. */
      readonly nameMode: LabelNameMode;
    })
  | (RelabelSource & { readonly action: 'keep' | 'drop'; readonly regex: RelabelRegex })
  | (RelabelSource & {
      readonly action: 'keepequal' | 'dropequal' | 'lowercase' | 'uppercase';
      readonly targetLabel: string;
    })
  | (RelabelSource & { readonly action: 'hashmod'; readonly targetLabel: string; readonly modulus: number })
  | { readonly action: 'labelmap'; readonly regex: RelabelRegex; readonly replacement: RelabelTemplate }
  | { readonly action: 'labelkeep' | 'labeldrop'; readonly regex: RelabelRegex };

/** The input of a rule: the joined values of these labels. */
export interface RelabelSource {
  readonly sourceLabels: readonly string[];
  readonly separator: string;
}

/** Applies relabelling rules. Null if one of them drops the target or sample. Labels without a value are removed. Source: Prometheus
 *  `relabel.Process`. */
export function relabel(labels: Labels, configs: readonly RelabelConfig[]): Labels | null {
  if (configs.length === 0) return labels;
  const values = new Map(Object.entries(labels).filter(([, value]) => value !== ''));
  return configs.every((config) => apply(config, values)) ? labelsOf(values) : null;
}

/** Applies one rule. False if it drops the target or sample. */
function apply(config: RelabelConfig, values: Map<string, string>): boolean {
  switch (config.action) {
    case 'replace':
      replace(config, values);
      return true;
    case 'keep':
      return config.regex.test(sourceOf(config, values));
    case 'drop':
      return !config.regex.test(sourceOf(config, values));
    case 'keepequal':
      return (values.get(config.targetLabel) ?? '') === sourceOf(config, values);
    case 'dropequal':
      return (values.get(config.targetLabel) ?? '') !== sourceOf(config, values);
    case 'lowercase':
      set(values, config.targetLabel, toLower(sourceOf(config, values)));
      return true;
    case 'uppercase':
      set(values, config.targetLabel, toUpper(sourceOf(config, values)));
      return true;
    case 'hashmod':
      set(values, config.targetLabel, hashMod(sourceOf(config, values), config.modulus));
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

function replace(config: Extract<RelabelConfig, { action: 'replace' }>, values: Map<string, string>): void {
  const expanded = config.regex.expand(sourceOf(config, values), [config.target, config.replacement]);
  const [target = '', value = ''] = expanded ?? [];
  if (isValidLabelName(target, config.nameMode)) set(values, target, value);
}

function sourceOf({ sourceLabels, separator }: RelabelSource, values: ReadonlyMap<string, string>): string {
  return sourceLabels.map((name) => values.get(name) ?? '').join(separator);
}

function set(values: Map<string, string>, name: string, value: string): void {
  if (value === '') values.delete(name);
  else values.set(name, value);
}

/** Source: Prometheus. Uses the last eight bytes of the MD5 sum. */
function hashMod(text: string, modulus: number): string {
  return String(createHash('md5').update(text).digest().readBigUInt64BE(8) % BigInt(modulus));
}
