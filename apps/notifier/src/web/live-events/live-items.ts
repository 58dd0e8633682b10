import { type Sliced } from '@tocsin/common/time/slices';

/** How many items are compared before other work may run. */
const ITEMS_PER_STEP = 100;

/**
 * The maximum number of removed items whose IDs are remembered, which takes a few MB. Removals in the latest version
 * are always remembered, even above this limit.
 */
const MAX_REMOVED = 50_000;

interface Entry<Item> {
  item: Item;
  /** The version in which the item changed last. */
  version: number;
}

/**
 * The alerts, groups, or silences that the web UI shows, by ID. Tracks which items changed or were removed in each
 * version.
 */
export class LiveItems<Item> {
  private readonly entries = new Map<string, Entry<Item>>();
  /** The first version without each removed item, by ID, oldest first. */
  private readonly removed = new Map<string, number>();

  /** `isSame` returns whether the web UI would show two items identically. */
  constructor(
    private readonly isSame: (before: Item, after: Item) => boolean,
    /** The latest version in which an item was changed or removed. */
    public changedIn: number,
    /** The earliest version since which all removed items are remembered. */
    public knownSince = changedIn,
  ) {}

  get size(): number {
    return this.entries.size;
  }

  /**
   * Adds or updates the current items. Returns the IDs of the items that are gone, which the caller passes to `remove`.
   */
  *put(current: Iterable<readonly [id: string, Item]>, version: number): Sliced<ReadonlySet<string>> {
    const others = new Set(this.entries.keys());
    let count = 0;
    for (const [id, item] of current) {
      others.delete(id);
      this.putItem(id, item, version);
      if (++count % ITEMS_PER_STEP === 0) yield;
    }
    return others;
  }

  remove(ids: Iterable<string>, version: number): void {
    for (const id of ids) {
      this.entries.delete(id);
      this.removed.set(id, version);
      this.changedIn = version;
    }
    for (const [id, removedIn] of this.removed) {
      if (this.removed.size <= MAX_REMOVED || removedIn === version) return;
      this.removed.delete(id);
      this.knownSince = removedIn;
    }
  }

  /** Yields the items that changed after `version`, or all if it is null. Items may change during the iteration. */
  *changedSince(version: number | null): Generator<Item> {
    for (const entry of this.entries.values()) {
      if (version === null || entry.version > version) yield entry.item;
    }
  }

  /** Returns the IDs of the items that were removed after `version`, or none if it is null. */
  removedSince(version: number | null): readonly string[] {
    if (version === null) return [];
    return Array.from(this.removed).flatMap(([id, removedIn]) => (removedIn > version ? [id] : []));
  }

  private putItem(id: string, item: Item, version: number): void {
    const entry = this.entries.get(id);
    if (entry !== undefined && this.isSame(entry.item, item)) {
      // Replace the item anyway, or objects from before a configuration reload would stay in memory.
      entry.item = item;
      return;
    }
    this.entries.set(id, { item, version });
    this.removed.delete(id);
    this.changedIn = version;
  }
}
