/** An unchangeable piece of a log. Its `index` is small, and tells a reader whether it needs the `data`. */
export interface StoredBlock {
  readonly id: string;
  readonly index: Uint8Array;
  readonly data: Uint8Array;
}

/** A block without its data. */
export type ListedBlock = Omit<StoredBlock, 'data'>;

/** The IDs between two others, and the order in which to read them. A null bound is open. */
export interface IdRange {
  readonly after: string | null;
  readonly before: string | null;
  readonly isNewestFirst: boolean;
}

/** The blocks of one log, ordered by ID. They stay on disk, and every method throws if the disk fails. */
export interface BlockTable {
  list(range: IdRange, count: number): Promise<ListedBlock[]>;
  /** Returns each block's data. It is null if the block is gone, and empty if it is unreadable. */
  read(ids: readonly string[]): Promise<(Uint8Array | null)[]>;
  /** Stores all of the blocks or none. Once it resolves, they survive a power failure. */
  add(blocks: readonly StoredBlock[]): Promise<void>;
  deleteBefore(id: string): Promise<void>;
}

/** A call to a `BlockTable`, as the writer thread gets it. */
export type BlockRequest = { readonly table: string } & (
  | { readonly action: 'list'; readonly range: IdRange; readonly count: number }
  | { readonly action: 'read'; readonly ids: readonly string[] }
  | { readonly action: 'add'; readonly blocks: readonly StoredBlock[] }
  | { readonly action: 'delete'; readonly before: string }
);

/** The blocks of a `MemoryStore`. */
export class MemoryBlockTable implements BlockTable {
  private blocks: StoredBlock[] = [];

  async list({ after, before, isNewestFirst }: IdRange, count: number): Promise<ListedBlock[]> {
    const found = this.blocks.filter(({ id }) => (after === null || id > after) && (before === null || id < before));
    return (isNewestFirst ? found.reverse() : found).slice(0, count);
  }

  async read(ids: readonly string[]): Promise<(Uint8Array | null)[]> {
    return ids.map((id) => this.blocks.find((block) => block.id === id)?.data ?? null);
  }

  async add(blocks: readonly StoredBlock[]): Promise<void> {
    this.blocks.push(...blocks);
  }

  async deleteBefore(id: string): Promise<void> {
    this.blocks = this.blocks.filter((block) => block.id >= id);
  }
}
