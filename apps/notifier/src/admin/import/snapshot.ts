import { WireError } from '@tocsin/common/protobuf/wire-cursor';
import { decodeMessage, splitMessages } from '@tocsin/common/protobuf/decode-message';
import * as pb from '@tocsin/common/protobuf/generated/snapshots_pb';
import { createLabels } from '@tocsin/labels/label-set';
import { createMatcher, type MatchOp } from '@tocsin/labels/matchers/matcher';
import type { Silence, SilenceMatcher } from '../../suppression/silences/silence';

/** Contents of one of Alertmanager's snapshot files. */
export interface Snapshot<Item> {
  readonly items: readonly Item[];
  /** One message for each entry that could not be read. */
  readonly faults: readonly string[];
}

/**
 * Reads all entries of a snapshot file. The last entry for a key wins. If `read` throws a `WireError`, the entry is
 * skipped.
 */
function readSnapshot<Item>(
  file: Uint8Array,
  read: (entry: Uint8Array) => { key: string; item: Item },
): Snapshot<Item> {
  const items = new Map<string, Item>();
  const faults: string[] = [];
  let number = 0;
  for (const bytes of splitMessages(file)) {
    number++;
    try {
      if (bytes === null) throw new WireError('the file is truncated');
      const { key, item } = read(bytes);
      items.set(key, item);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      faults.push(`entry ${number}: ${error.message}`);
    }
  }
  return { items: [...items.values()], faults };
}

/** Reads a `google.protobuf.Timestamp` as epoch ms. Throws if it is missing. */
function timestampMs(timestamp: pb.Time | undefined, name: string): number {
  if (timestamp === undefined) throw new WireError(`missing ${name}`);
  return Number(timestamp.seconds) * 1_000 + Math.floor(timestamp.nanos / 1e6);
}

/** A silence from Alertmanager's snapshot file. */
export interface SavedSilence {
  readonly silence: Silence;
  /** When Alertmanager would have deleted the silence, epoch ms. */
  readonly expiresAtMs: number;
}

/** Reads Alertmanager's file `silences` of version 0.5 or later. Source: Alertmanager `silencepb.MeshSilence`. */
export function readSilenceSnapshot(file: Uint8Array): Snapshot<SavedSilence> {
  return readSnapshot(file, (entry) => {
    const { silence: message, expiresAt } = decodeMessage(pb.SilenceEntrySchema, entry);
    if (message === undefined) throw new WireError('no silence');
    const silence = readSilence(message);
    return { key: silence.id, item: { silence, expiresAtMs: timestampMs(expiresAt, 'expiry') } };
  });
}

function readSilence(message: pb.Silence): Silence {
  const { id } = message;
  if (id === '') throw new WireError('missing id');
  const startsAtMs = timestampMs(message.startsAt, 'start');
  const endsAtMs = timestampMs(message.endsAt, 'end');
  return {
    id,
    matcherSets: readMatcherSets(message),
    startsAtMs,
    endsAtMs,
    updatedAtMs: message.updatedAt ? timestampMs(message.updatedAt, 'update') : startsAtMs,
    ...readAuthor(message),
    annotations: createLabels(message.annotations.map(({ name, value }) => [name, value])),
  };
}

/**
 * Reads a silence's matchers. Since Alertmanager 0.32, there can be several sets, and `matchers` repeats the first.
 */
function readMatcherSets(message: pb.Silence): SilenceMatcher[][] {
  const sets = message.matcherSets.length > 0 ? message.matcherSets.map((set) => set.matchers) : [message.matchers];
  return sets.map((set) => {
    if (set.length === 0) throw new WireError('no matchers');
    return set.map(readMatcher);
  });
}

const OPS: readonly MatchOp[] = ['=', '=~', '!=', '!~'];

/** Rejects invalid regular expressions. Alertmanager loads such silences, but they never match. */
function readMatcher({ type, name, pattern: value }: pb.Matcher): SilenceMatcher {
  const op = OPS[type];
  if (op === undefined) throw new WireError('unknown matcher type');
  if (name === '') throw new WireError('matcher without a name');
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new WireError(created.error);
  return { name, op, value };
}

/** Reads a silence's author and comment. Before Alertmanager 0.7, they were in a list of comments. */
function readAuthor(message: pb.Silence): Pick<Silence, 'createdBy' | 'comment'> {
  const [first] = message.comments;
  if (first !== undefined) return { createdBy: first.author, comment: first.comment };
  return { createdBy: message.createdBy, comment: message.comment };
}

/** An entry of Alertmanager's notification log: the last notification about a group to an integration. */
export interface SavedNotification {
  readonly groupKey: string;
  readonly receiver: string;
  /** `receiver/kind/index`. */
  readonly integration: string;
  readonly atMs: number;
  /** The firing alerts, each as the xxHash64 of its labels in 16 hexadecimal digits. */
  readonly firing: readonly string[];
  readonly resolved: readonly string[];
  /** Data that the integration needs for the next notification, such as the Slack message to update. */
  readonly receiverData: Readonly<Record<string, string | number>>;
  /** When Alertmanager would have deleted the entry, epoch ms. */
  readonly expiresAtMs: number;
}

/** Reads Alertmanager's file `nflog`. Source: Alertmanager `nflogpb.MeshEntry`. */
export function readNflogSnapshot(file: Uint8Array): Snapshot<SavedNotification> {
  return readSnapshot(file, (entry) => {
    const { notification: message, expiresAt } = decodeMessage(pb.NotificationEntrySchema, entry);
    const receiver = message?.receiver;
    if (message === undefined || receiver === undefined) throw new WireError('no notification');
    const item = {
      groupKey: message.groupKey,
      receiver: receiver.name,
      integration: `${receiver.name}/${receiver.integration}/${receiver.index}`,
      atMs: timestampMs(message.time, 'time'),
      firing: message.firing.map(hex16),
      resolved: message.resolved.map(hex16),
      receiverData: Object.fromEntries(message.receiverData.map(({ name, value }) => [name, readDatum(value)])),
      expiresAtMs: timestampMs(expiresAt, 'expiry'),
    };
    return { key: `${item.groupKey}:${item.integration}`, item };
  });
}

function readDatum(value: pb.Datum | undefined): string | number {
  return value?.integer === undefined ? (value?.real ?? value?.text ?? '') : Number(value.integer);
}

function hex16(hash: bigint): string {
  return hash.toString(16).padStart(16, '0');
}
