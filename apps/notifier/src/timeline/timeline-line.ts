import { fields, listOf, mapOf, optional, parseStored, type Shape, text, time } from '@tocsin/state/stored/shape';
import type { TimelineEvent } from './timeline-event';

/** An event as a line of JSON. `statesIn` relies on the order of the fields, and `TimelineSearch` on JSON without spaces. */
export function encodeEvent(event: TimelineEvent): string {
  const { atMs, kind, fingerprints, group, groupKey, receiver, integration, message, detail, state } = event;
  const line = { state, atMs, kind, fingerprints, group, groupKey, receiver, integration, message, detail };
  try {
    return JSON.stringify(line);
  } catch {
    // `detail` contains something that JSON cannot express. The rest of the event is still useful.
    return JSON.stringify({ ...line, detail: undefined });
  }
}

/** `line`: the result of `encodeEvent`. Null if it is damaged. */
export function decodeEvent(line: string): TimelineEvent | null {
  try {
    return parseStored(line, eventShape);
  } catch {
    return null;
  }
}

const stateShape = fields<NonNullable<TimelineEvent['state']>>({ key: text, value: text });

const eventShape = fields<TimelineEvent>({
  atMs: time,
  kind: text as Shape<TimelineEvent['kind']>,
  message: text,
  fingerprints: optional(listOf(text)),
  group: optional(text),
  groupKey: optional(text),
  receiver: optional(text),
  integration: optional(text),
  detail: optional(mapOf(() => null)),
  state: optional(stateShape),
});

/** The states in the lines of a batch, without parsing the rest. */
export function statesIn(batch: string): NonNullable<TimelineEvent['state']>[] {
  if (!batch.includes(STATE)) return [];
  return batch.split('\n').flatMap((line) => (line.startsWith(STATE) ? stateOf(line) : []));
}

/** Start of a line with a state. */
const STATE = '{"state":';

function stateOf(line: string): NonNullable<TimelineEvent['state']> {
  // Quotes inside strings are escaped, so this is the field after the state.
  const end = line.indexOf(',"atMs":');
  return parseStored(line.slice(STATE.length, end), stateShape);
}
