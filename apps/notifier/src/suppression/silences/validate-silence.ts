import { sumBy } from '@tocsin/common/collections';
import { toFailure } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { GO_ZERO_TIME_MS } from '@tocsin/go/time/rfc3339';
import { isValidLabelName, type LabelNameMode } from '@tocsin/labels/label-set';
import {
  type CheckedPattern,
  checkPattern,
  compileLabelRegex,
  checkMatcherSize,
} from '@tocsin/labels/matchers/label-regex';
import type { Silence, SilenceMatcher } from './silence';

/**
 * Returns why a silence is invalid, or null. Source: Alertmanager's `validateSilence`, with the same checks and texts.
 */
export function validateSilence(
  silence: Pick<Silence, 'matcherSets' | 'startsAtMs' | 'endsAtMs'>,
  labelNames: LabelNameMode,
): string | null {
  const sets = silence.matcherSets;
  const reason = checkMatcherSize(sets.flat()) ?? validateMatcherSets(sets, labelNames) ?? validateTimes(silence);
  return reason === null ? null : `invalid silence: ${reason}`;
}

function validateMatcherSets(sets: Silence['matcherSets'], labelNames: LabelNameMode): string | null {
  if (sets.length === 0) return 'at least one matcher set required';
  for (const [setAt, set] of sets.entries()) {
    if (set.length === 0) return `matcher set ${setAt} is empty`;
    let matchesAnything = true;
    for (const [at, matcher] of set.entries()) {
      const checked = checkMatcher(matcher, labelNames);
      if (!checked.ok) return `invalid label matcher ${at} in set ${setAt}: ${checked.error}`;
      matchesAnything &&= checked.findsEmpty;
    }
    if (matchesAnything) return `matcher set ${setAt}: at least one matcher must not match the empty string`;
  }
  return null;
}

/** Validates a matcher. `findsEmpty` is whether it matches '' without anchors, and is false for negative matchers. */
function checkMatcher({ name, op, value }: SilenceMatcher, labelNames: LabelNameMode): CheckedPattern {
  if (!isValidLabelName(name, labelNames)) return toFailure(`invalid label name ${quote(name)}`);
  if (op === '=' || op === '!=') {
    if (!value.isWellFormed()) return toFailure(`invalid label value ${quote(value)}`);
    return { ok: true, findsEmpty: op === '=' && value === '' };
  }
  const checked = checkPattern(value);
  // Alertmanager accepts patterns that are invalid between anchors (`\Qa`). Such a silence would match nothing.
  const anchored = checked.ok && value.includes('\\Q') ? compileLabelRegex(value, 'query') : checked;
  if (!anchored.ok) return toFailure(`invalid regular expression ${quote(value)}: ${anchored.error}`);
  return { ok: true, findsEmpty: op === '=~' && checked.ok && checked.findsEmpty };
}

function validateTimes({ startsAtMs, endsAtMs }: Pick<Silence, 'startsAtMs' | 'endsAtMs'>): string | null {
  if (startsAtMs === GO_ZERO_TIME_MS) return 'invalid zero start timestamp';
  if (endsAtMs === GO_ZERO_TIME_MS) return 'invalid zero end timestamp';
  return endsAtMs < startsAtMs ? 'end time must not be before start time' : null;
}

/**
 * Returns the size that `--silences.max-silence-size-bytes` limits. Source: the size of Alertmanager's protobuf message
 * `MeshSilence`, which holds the silence and the time of its deletion.
 */
export function getSilenceSizeBytes(silence: Silence, retentionMs: number): number {
  const { annotations } = silence;
  const body =
    textField(silence.id) +
    timeField(silence.startsAtMs) +
    timeField(silence.endsAtMs) +
    timeField(silence.updatedAtMs) +
    textField(silence.createdBy) +
    textField(silence.comment) +
    sumBy(Object.keys(annotations), (name) => field(mapEntryText(name) + mapEntryText(annotations[name] ?? ''))) +
    sumBy(silence.matcherSets, (set) => field(sumBy(set, (matcher) => field(matcherSize(matcher)))));
  return field(body) + timeField(silence.endsAtMs + retentionMs);
}

function matcherSize({ name, op, value }: SilenceMatcher): number {
  const type = op === '=' ? 0 : 2;
  return type + textField(name) + textField(value);
}

/**
 * Returns the size of a protobuf field: the tag (one byte, as field numbers are below 16), the length, and the content.
 */
function field(bytes: number): number {
  return 1 + varint(bytes) + bytes;
}

/** Protobuf omits empty texts, except in maps. */
function textField(text: string): number {
  return text === '' ? 0 : mapEntryText(text);
}

function mapEntryText(text: string): number {
  return field(Buffer.byteLength(text));
}

function timeField(ms: number): number {
  const seconds = Math.floor(ms / 1_000);
  const nanos = (ms - seconds * 1_000) * 1_000_000;
  return field(numberField(seconds) + numberField(nanos));
}

function numberField(value: number): number {
  return value === 0 ? 0 : 1 + varint(value);
}

/** Returns the size of a protobuf varint: one byte for every seven bits, or ten bytes for a negative number. */
function varint(value: number): number {
  if (value < 0) return 10;
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}
