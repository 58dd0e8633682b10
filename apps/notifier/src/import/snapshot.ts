import { splitMessages, WireError, WireMessage } from '@tocsin/common/protobuf/wire-message';

/** Contents of one of Alertmanager's snapshot files. */
export interface Snapshot<Item> {
  readonly items: readonly Item[];
  /** One message for each entry that could not be read. */
  readonly faults: readonly string[];
}

/** Reads all entries, the later one if two have the same key. If `read` throws a `WireError`, the entry is skipped. */
export function readSnapshot<Item>(
  file: Uint8Array,
  read: (entry: WireMessage) => { key: string; item: Item },
): Snapshot<Item> {
  const { messages, isCut } = splitMessages(file);
  const items = new Map<string, Item>();
  const faults: string[] = [];
  for (const [index, bytes] of messages.entries()) {
    try {
      const { key, item } = read(WireMessage.parse(bytes));
      items.set(key, item);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      faults.push(`entry ${index + 1}: ${error.message}`);
    }
  }
  if (isCut) faults.push(`entry ${messages.length + 1}: the file is truncated`);
  return { items: [...items.values()], faults };
}

/** Reads a `google.protobuf.Timestamp` as epoch ms. Throws if it is missing. */
export function timestampMs(message: WireMessage, field: number, name: string): number {
  const timestamp = message.message(field);
  if (timestamp === undefined) throw new WireError(`missing ${name}`);
  const seconds = BigInt.asIntN(64, timestamp.integer(1));
  const nanos = BigInt.asIntN(32, timestamp.integer(2));
  return Number(seconds) * 1_000 + Math.floor(Number(nanos) / 1e6);
}
