import { ensureLength } from '../columns';

/** Store IDs are mapped in fixed-size groups called pages. Each page covers 2^PAGE_BITS consecutive IDs. */
const PAGE_BITS = 8;
const PAGE_NUMBERS = 1 << PAGE_BITS;

/** A two-way mapping between the store's IDs of series or label pairs and a file's dense IDs 0, 1, 2, …. */
export class LocalIdMap {
  /**
   * The page for each range of 256 store IDs, or 0 if there is none. Series IDs are never reused, so a flat array would
   * keep growing for as long as the process runs.
   */
  private pages = new Uint32Array(64);
  private lastPage = 0;
  /** The file's ID plus one, or 0 if there is none, indexed by page and store ID. The first page stays empty. */
  private locals = new Uint32Array(4 * PAGE_NUMBERS);
  /** The store's IDs, indexed by local ID. */
  private readonly globals: number[] = [];

  get length(): number {
    return this.globals.length;
  }

  /** Returns the local ID for a store ID, or -1 if it has none. */
  toLocal(global: number): number {
    return this.locals[this.getSlot(global)]! - 1;
  }

  toGlobal(local: number): number {
    return this.globals[local]!;
  }

  add(global: number): number {
    const at = global >>> PAGE_BITS;
    this.pages = ensureLength(this.pages, at + 1);
    const page = (this.pages[at] ||= ++this.lastPage);
    this.locals = ensureLength(this.locals, (page + 1) * PAGE_NUMBERS);
    this.locals[this.getSlot(global)] = this.globals.push(global);
    return this.globals.length - 1;
  }

  clear(): void {
    for (const global of this.globals) this.locals[this.getSlot(global)] = 0;
    this.globals.length = 0;
  }

  private getSlot(global: number): number {
    const page = this.pages[global >>> PAGE_BITS] ?? 0;
    return page * PAGE_NUMBERS + (global & (PAGE_NUMBERS - 1));
  }
}
