import { type Silence, type SilenceMatcher } from './silence';

/** The size that `--silences.max-silence-size-bytes` limits. Source: Alertmanager, the protobuf message `MeshSilence`: the
 *  silence and the time of its deletion. */
export function silenceSizeBytes(silence: Silence, retentionMs: number): number {
  const { annotations } = silence;
  const body =
    textField(silence.id) +
    timeField(silence.startsAtMs) +
    timeField(silence.endsAtMs) +
    timeField(silence.updatedAtMs) +
    textField(silence.createdBy) +
    textField(silence.comment) +
    sum(Object.keys(annotations), (name) => field(mapEntryText(name) + mapEntryText(annotations[name] ?? ''))) +
    sum(silence.matcherSets, (set) => field(sum(set, (matcher) => field(matcherSize(matcher)))));
  return field(body) + timeField(silence.endsAtMs + retentionMs);
}

function matcherSize({ name, op, value }: SilenceMatcher): number {
  const type = op === '=' ? 0 : 2;
  return type + textField(name) + textField(value);
}

/** Tag (one byte, as field numbers are below 16), length and content. */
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

/** Seven bits a byte; ten bytes for negative numbers. */
function varint(value: number): number {
  if (value < 0) return 10;
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

function sum<Item>(items: readonly Item[], sizeOf: (item: Item) => number): number {
  return items.reduce((total, item) => total + sizeOf(item), 0);
}
