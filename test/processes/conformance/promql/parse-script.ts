import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { Labels } from '@tocsin/labels/label-set';
import { parseExpression } from '@tocsin/promql/parse-expression';
import { parseSeries, readSigned, type SeriesDescription } from '@tocsin/promql/parse-series';
import type { QueryTimes } from '@tocsin/promql-engine/selectors/time-spans';

/** A command of Prometheus' script language for PromQL tests. `line` counts from 1. */
export type Command = { readonly kind: 'clear' } | Load | Evaluation;

export interface Load {
  readonly kind: 'load';
  readonly stepMs: number;
  readonly series: readonly SeriesDescription[];
  /** Whether classic histograms are also loaded as native ones. */
  readonly addsNativeHistograms: boolean;
  /** Series whose samples have a start time, which is experimental. */
  readonly withStartTimes: readonly Labels[];
}

export interface Evaluation {
  readonly kind: 'evaluation';
  readonly line: number;
  readonly expression: string;
  readonly mode: 'instant' | 'range';
  /** The times of expected values. An instant query is evaluated at the end. */
  readonly range: QueryTimes;
  readonly expected: Expected;
}

/** `series`: an instant vector, or a matrix whose series have several values. */
export type ExpectedValue =
  | { readonly type: 'scalar'; readonly value: number }
  | { readonly type: 'string'; readonly value: string }
  | { readonly type: 'series'; readonly series: readonly SeriesDescription[] };

export interface Expected {
  readonly value: ExpectedValue;
  readonly isOrdered: boolean;
  /** Null: the query must succeed. */
  readonly failure: TextPattern | null;
  readonly warnings: ExpectedTexts;
  readonly infos: ExpectedTexts;
}

/** Any text is accepted if both are null. */
export interface TextPattern {
  readonly text: string | null;
  readonly regex: RegExp | null;
}

/** `any`: not checked. A list: each pattern must occur, and each text must match one of them. */
export type ExpectedTexts = 'any' | 'none' | readonly TextPattern[];

class ScriptError extends Error {
  constructor(line: number, message: string) {
    super(`line ${line}: ${message}`);
  }
}

/** Reads a script. A comment counts as an empty line, which ends a block. Source: Prometheus `promql/promqltest`. */
export function parseScript(text: string): Command[] {
  const lines = text.split('\n').map((line) => (line.trim().startsWith('#') ? '' : line.trim()));
  const commands: Command[] = [];
  for (let at = 0; at < lines.length; at++) {
    const first = lines[at]!;
    if (first === '') continue;
    const word = first.split(/\s/, 1)[0]!.toLowerCase();
    if (word === 'clear') {
      commands.push({ kind: 'clear' });
      continue;
    }
    const end = lines.indexOf('', at);
    const block = lines.slice(at + 1, end === -1 ? undefined : end);
    const line = at + 1;
    if (word.startsWith('load')) commands.push(parseLoad(first, block, line));
    else if (word.startsWith('eval')) {
      const evaluation = parseEvaluation(first, block, line);
      commands.push(evaluation.command);
      // A number ends the block.
      at += evaluation.used;
      continue;
    } else throw new ScriptError(line, `unknown command ${first}`);
    at += block.length;
  }
  return commands;
}

function parseLoad(first: string, block: readonly string[], line: number): Load {
  const [, suffix, step] = /^load(_with_nhcb)?\s+(.+)$/i.exec(first) ?? [];
  if (step === undefined) throw new ScriptError(line, 'expected load STEP');
  const withStartTimes: Labels[] = [];
  const series = block.flatMap((text, at): SeriesDescription[] => {
    // `metric@st` has the start times of the series in the next line.
    const [, metric] = /^(\S+)@st\s/.exec(text) ?? [];
    const described = seriesOf(metric ?? text, line + at + 1);
    if (metric === undefined) return [described];
    withStartTimes.push(described.labels);
    return [];
  });
  return {
    kind: 'load',
    stepMs: duration(step, line),
    series,
    addsNativeHistograms: suffix !== undefined,
    withStartTimes,
  };
}

const instant = /^eval(?:_(fail|warn|ordered|info))?\s+instant\s+(?:at\s+(\S+)\s+)?(.+)$/;
const range = /^eval(?:_(fail|warn|info))?\s+range\s+from\s+(\S+)\s+to\s+(\S+)\s+step\s+(\S+)\s+(.+)$/;

function parseEvaluation(first: string, block: readonly string[], line: number): { command: Evaluation; used: number } {
  const [, instantMode, at = '0', instantText] = instant.exec(first) ?? [];
  const [, rangeMode, from = '', to = '', step = '', rangeText] = range.exec(first) ?? [];
  const expression = instantText ?? rangeText;
  if (expression === undefined) throw new ScriptError(line, 'expected eval instant or eval range');
  const reader = new ExpectationReader(instantMode ?? rangeMode ?? '');
  let used = 0;
  while (used < block.length && !reader.isComplete) reader.read(block[used]!, line + ++used);
  const given =
    instantText === undefined
      ? { startMs: duration(from, line), endMs: duration(to, line), stepMs: duration(step, line) }
      : { startMs: duration(at, line), endMs: duration(at, line), stepMs: 1 };
  return {
    command: {
      kind: 'evaluation',
      line,
      expression,
      mode: instantText === undefined ? 'range' : 'instant',
      range: reader.range ?? given,
      expected: reader.expected(),
    },
    used,
  };
}

const ANY_TEXT: TextPattern = { text: null, regex: null };

/** Collects what the lines after an evaluation expect. */
class ExpectationReader {
  range: QueryTimes | null = null;
  isComplete = false;
  private readonly series: SeriesDescription[] = [];
  private single: ExpectedValue | null = null;
  private failure: TextPattern | null;
  private isOrdered: boolean;
  private readonly texts: Record<'warn' | 'info', 'any' | 'none' | TextPattern[]>;

  /** `mode`: the end of the old commands `eval_fail`, `eval_warn`, `eval_info` and `eval_ordered`. */
  constructor(mode: string) {
    this.failure = mode === 'fail' ? ANY_TEXT : null;
    this.isOrdered = mode === 'ordered';
    this.texts = { warn: mode === 'warn' ? [ANY_TEXT] : 'any', info: mode === 'info' ? [ANY_TEXT] : 'any' };
  }

  read(text: string, line: number): void {
    const [, oldForm, oldText = ''] = /^expected_fail_(message|regexp)\s*(.*)$/.exec(text) ?? [];
    if (oldForm !== undefined && this.failure !== null) {
      this.failure = textPattern(oldForm === 'message' ? 'msg' : 'regex', oldText);
      this.isComplete = true;
    } else if (/^expect\s/.test(text)) this.readExpect(text, line);
    else if (readSigned(text) !== null) {
      this.single = { type: 'scalar', value: readSigned(text)! };
      this.isComplete = true;
    } else this.series.push(seriesOf(text, line));
  }

  expected(): Expected {
    const { failure, isOrdered, texts, series } = this;
    const value = this.single ?? { type: 'series', series };
    return { value, isOrdered, failure, warnings: texts.warn, infos: texts.info };
  }

  private readExpect(text: string, line: number): void {
    const [, string] = /^expect string (.+)$/.exec(text) ?? [];
    if (string !== undefined) {
      this.single = { type: 'string', value: unquoted(string, line) };
      return;
    }
    const [, from, to = '', step = ''] =
      /^expect range vector\s+from\s+(\S+)\s+to\s+(\S+)\s+step\s+(\S+)$/.exec(text) ?? [];
    if (from !== undefined) {
      this.range = { startMs: duration(from, line), endMs: duration(to, line), stepMs: duration(step, line) };
      return;
    }
    const [, what, form, pattern = ''] =
      /^expect\s+(ordered|fail|warn|no_warn|info|no_info)(?:\s+(regex|msg):(.+))?$/.exec(text) ?? [];
    if (what === undefined) throw new ScriptError(line, `unknown expectation ${text}`);
    const found = form === undefined ? ANY_TEXT : textPattern(form, pattern);
    if (what === 'ordered') this.isOrdered = true;
    else if (what === 'fail') this.failure = found;
    else if (what === 'no_warn' || what === 'no_info') this.texts[what === 'no_warn' ? 'warn' : 'info'] = 'none';
    else {
      const kind = what === 'warn' ? 'warn' : 'info';
      const known = this.texts[kind];
      this.texts[kind] = [...(typeof known === 'string' ? [] : known), found];
    }
  }
}

function textPattern(form: string, text: string): TextPattern {
  if (form === 'msg') return { text: text.trim(), regex: null };
  return { text: null, regex: new RegExp(text.trim()) };
}

function seriesOf(text: string, line: number): SeriesDescription {
  const parsed = parseSeries(text);
  if (!parsed.ok) throw new ScriptError(line, parsed.error);
  return { labels: parsed.labels, values: parsed.values };
}

function duration(text: string, line: number): number {
  const parsed = parsePrometheusDuration(text);
  if (!parsed.ok) throw new ScriptError(line, parsed.error);
  return parsed.ms;
}

function unquoted(text: string, line: number): string {
  const parsed = parseExpression(text);
  if (parsed.ok && parsed.expression.kind === 'string') return parsed.expression.value;
  throw new ScriptError(line, `expected a quoted text, got ${text}`);
}
