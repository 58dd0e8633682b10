import { WireError, type WireMessage } from '@tocsin/common/protobuf/wire-message';
import { labelsOf } from '@tocsin/labels/label-set';
import { createMatcher, type MatchOp } from '@tocsin/labels/matchers/matcher';
import type { Silence, SilenceMatcher } from '../silences/silence';
import { readSnapshot, type Snapshot, timestampMs } from './snapshot';

export interface SavedSilence {
  readonly silence: Silence;
  /** When Alertmanager would have deleted the silence, epoch ms. */
  readonly expiresAtMs: number;
}

/** Reads Alertmanager's file `silences` of version 0.5 or later. Source: Alertmanager `silencepb.MeshSilence`. */
export function readSilenceSnapshot(file: Uint8Array): Snapshot<SavedSilence> {
  return readSnapshot(file, (entry) => {
    const message = entry.message(1);
    if (message === undefined) throw new WireError('no silence');
    const silence = readSilence(message);
    return { key: silence.id, item: { silence, expiresAtMs: timestampMs(entry, 2, 'expiry') } };
  });
}

function readSilence(message: WireMessage): Silence {
  const id = message.text(1);
  if (id === '') throw new WireError('missing id');
  const startsAtMs = timestampMs(message, 3, 'start');
  const endsAtMs = timestampMs(message, 4, 'end');
  return {
    id,
    matcherSets: readMatcherSets(message),
    startsAtMs,
    endsAtMs,
    updatedAtMs: message.has(5) ? timestampMs(message, 5, 'update') : startsAtMs,
    ...readAuthor(message),
    annotations: labelsOf(message.messages(10).map((pair) => [pair.text(1), pair.text(2)])),
  };
}

/** Field 11 contains several sets since 0.32; field 2 then repeats the first. */
function readMatcherSets(message: WireMessage): SilenceMatcher[][] {
  const sets = message.has(11) ? message.messages(11).map((set) => set.messages(1)) : [message.messages(2)];
  return sets.map((set) => {
    if (set.length === 0) throw new WireError('no matchers');
    return set.map(readMatcher);
  });
}

const OPS: readonly MatchOp[] = ['=', '=~', '!=', '!~'];

/** Rejects invalid regular expressions. Alertmanager loads such silences, but they never match. */
function readMatcher(message: WireMessage): SilenceMatcher {
  const op = OPS[Number(message.integer(1))];
  if (op === undefined) throw new WireError('unknown matcher type');
  const name = message.text(2);
  if (name === '') throw new WireError('matcher without a name');
  const value = message.text(3);
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new WireError(created.error);
  return { name, op, value };
}

/** Before 0.7, field 7 contained a list of comments with their authors. */
function readAuthor(message: WireMessage): Pick<Silence, 'createdBy' | 'comment'> {
  const [first] = message.messages(7);
  if (first !== undefined) return { createdBy: first.text(1), comment: first.text(2) };
  return { createdBy: message.text(8), comment: message.text(9) };
}
