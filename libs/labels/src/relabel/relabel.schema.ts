import {
  custom,
  type Decoded,
  type Decoder,
  list,
  listOrEmpty,
  object,
  optional,
  string,
  uint,
  withDefault,
} from '@tocsin/config/decode';
import { quote } from '@tocsin/go/text/quote';
import { isValidLabelName, type LabelNameMode } from '../label-set';
import { type Action, ACTIONS, type RelabelConfig } from './relabel';
import { compileRelabelRegex, DEFAULT_PATTERN, type RelabelRegex } from './relabel-regex';

const action: Decoder<Action> = custom(string, (text, report) => {
  if (text === '') return report('relabel action cannot be empty');
  return ACTIONS.find((known) => known === text.toLowerCase()) ?? report(`unknown relabel action ${quote(text)}`);
});

const regex: Decoder<RelabelRegex> = custom(string, (pattern, report) => {
  const compiled = compileRelabelRegex(pattern);
  return compiled.ok ? compiled.regex : report(compiled.error);
});

const sourceLabel = custom(string, (name, report) =>
  isValidLabelName(name, 'utf8') ? name : report(`${quote(name)} is not a valid label name`),
);

const fields = object({
  source_labels: optional(list(sourceLabel)),
  separator: withDefault(string, ';'),
  regex: withDefault(regex, undefined),
  modulus: withDefault(uint, 0),
  target_label: withDefault(string, ''),
  replacement: withDefault(string, '$1'),
  action: withDefault(action, 'replace' as const),
});

type Fields = Decoded<typeof fields>;

/**
 * Returns the decoder for a `…relabel_configs` list. `mode` decides which label names its rules may create. Source:
 * Prometheus's `relabel.Config`.
 */
export function relabelConfigs(mode: LabelNameMode): Decoder<RelabelConfig[]> {
  const config = custom(fields, (raw, report): RelabelConfig | undefined => {
    const problem = findProblem(raw, mode);
    return problem === null ? toConfig(raw, mode) : report(problem.message, [problem.field]);
  });
  return listOrEmpty(config);
}

interface Problem {
  readonly field: keyof Fields;
  readonly message: string;
}

const WITHOUT_REPLACEMENT: ReadonlySet<Action> = new Set(['lowercase', 'uppercase', 'keepequal', 'dropequal']);
/** Actions that need `target_label`. */
const TARGETED: ReadonlySet<Action> = new Set([...(['replace', 'hashmod'] as const), ...WITHOUT_REPLACEMENT]);

/** The first violated rule. Source: Prometheus `relabel.Config.Validate`. */
function findProblem(raw: Fields, mode: LabelNameMode): Problem | null {
  const { action, target_label: target, replacement, separator } = raw;
  const isDefault = replacement === '$1' && separator === ';' && raw.modulus === 0;
  const rules: readonly (readonly [isViolated: boolean, field: keyof Fields, message: string])[] = [
    [
      action === 'hashmod' && raw.modulus === 0,
      'modulus',
      'relabel configuration for hashmod requires non-zero modulus',
    ],
    [
      TARGETED.has(action) && target === '',
      'target_label',
      `relabel configuration for ${action} action requires 'target_label' value`,
    ],
    [
      TARGETED.has(action) && !isPossibleName(target, action === 'replace', mode),
      'target_label',
      `${quote(target)} is invalid 'target_label' for ${action} action`,
    ],
    [
      WITHOUT_REPLACEMENT.has(action) && replacement !== '$1',
      'replacement',
      `'replacement' can not be set for ${action} action`,
    ],
    [
      action === 'labelmap' && !isPossibleName(replacement, true, mode),
      'replacement',
      `${quote(replacement)} is invalid 'replacement' for ${action} action`,
    ],
    [
      (action === 'keepequal' || action === 'dropequal') && !(isDefault && raw.regex === undefined),
      'action',
      `${action} action requires only 'source_labels' and \`target_label\`, and no other fields`,
    ],
    [
      (action === 'labeldrop' || action === 'labelkeep') &&
        !(isDefault && raw.source_labels === undefined && target === ''),
      'action',
      `${action} action requires only 'regex', and no other fields`,
    ],
  ];
  const violated = rules.find(([isViolated]) => isViolated);
  return violated ? { field: violated[1], message: violated[2] } : null;
}

/** Whether a text is a label name, or can become one when groups are inserted. */
function isPossibleName(text: string, mayHaveGroups: boolean, mode: LabelNameMode): boolean {
  if (mode === 'classic' && mayHaveGroups && text.includes('$')) return CLASSIC_WITH_GROUPS.test(text);
  return isValidLabelName(text, mode);
}

const CLASSIC_WITH_GROUPS = /^(?:[a-zA-Z_]|\$(?:\{\w+\}|\w+))(?:\w|\$(?:\{\w+\}|\w+))*$/;

function toConfig(raw: Fields, nameMode: LabelNameMode): RelabelConfig {
  const { action, source_labels: sourceLabels = [], separator, regex = DEFAULT_REGEX, modulus } = raw;
  // Parse `$1` references only for the actions that use them. Parsing compiles the regex, which can take seconds for
  // the long lists of alternatives in `keep` and `drop` rules.
  const template = (text: string) => (action === 'replace' || action === 'labelmap' ? regex.template(text) : []);
  const target = template(raw.target_label);
  const replacement = template(raw.replacement);
  return {
    action,
    sourceLabels,
    separator,
    regex,
    modulus,
    targetLabel: raw.target_label,
    target,
    replacement,
    nameMode,
  };
}

const DEFAULT_REGEX = anyValue();

function anyValue(): RelabelRegex {
  const compiled = compileRelabelRegex(DEFAULT_PATTERN);
  if (!compiled.ok) throw new Error(compiled.error);
  return compiled.regex;
}
