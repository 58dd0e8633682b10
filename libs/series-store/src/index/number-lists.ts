import { ensureLength } from '../columns';

/**
 * Many lists of integers packed into one typed array, which takes far less memory than an array per list. Lists are
 * identified by index. Each list's capacity is a power of two; a list that outgrows it moves, and its space is reused.
 */
export class PackedIntLists {
  /** List `n` is `numbers[starts[n]]` to `numbers[starts[n] + lengths[n] - 1]`. */
  numbers = new Uint32Array(1024);
  starts = new Uint32Array(64);
  lengths = new Uint32Array(64);
  /** The size class of each list: class n has room for 2^(n − 1) numbers, and class 0 for none. */
  private sizes = new Uint8Array(64);
  private end = 0;
  /** For each size class, the offsets in `numbers` of unused regions. */
  private readonly free: number[][] = Array.from({ length: 33 }, () => []);

  get bytes(): number {
    return 4 * this.numbers.length + 9 * this.starts.length;
  }

  push(list: number, number: number): void {
    const hasRoom = this.lengths[list]! < getCapacity(this.sizes[list]!);
    if (!hasRoom) this.reserve(list, 1);
    this.numbers[this.starts[list]! + this.lengths[list]!++] = number;
  }

  pushAll(list: number, numbers: ArrayLike<number>): void {
    this.reserve(list, numbers.length);
    this.numbers.set(numbers, this.starts[list]! + this.lengths[list]!);
    this.lengths[list]! += numbers.length;
  }

  /** Removes the numbers for which `isKept` returns false. */
  filter(list: number, isKept: (number: number) => boolean): void {
    const { numbers } = this;
    const start = this.starts[list]!;
    const end = start + this.lengths[list]!;
    let to = start;
    for (let at = start; at < end; at++) if (isKept(numbers[at]!)) numbers[to++] = numbers[at]!;
    this.lengths[list] = to - start;
    const size = sizeFor(to - start);
    // Shrink only by two size classes or more, because the list may soon grow again.
    if (size + 1 < this.sizes[list]!) this.resize(list, size);
  }

  clear(list: number): void {
    this.lengths[list] = 0;
    this.resize(list, 0);
  }

  /** Makes room for more numbers. */
  private reserve(list: number, count: number): void {
    this.starts = ensureLength(this.starts, list + 1);
    this.lengths = ensureLength(this.lengths, list + 1);
    this.sizes = ensureLength(this.sizes, list + 1);
    const needed = this.lengths[list]! + count;
    if (needed > getCapacity(this.sizes[list]!)) this.resize(list, sizeFor(needed));
  }

  private resize(list: number, size: number): void {
    const from = this.starts[list]!;
    const start = size === 0 ? 0 : this.allocate(size);
    this.numbers.copyWithin(start, from, from + this.lengths[list]!);
    if (this.sizes[list]! > 0) this.free[this.sizes[list]!]!.push(from);
    this.starts[list] = start;
    this.sizes[list] = size;
  }

  private allocate(size: number): number {
    const free = this.free[size]!.pop();
    if (free !== undefined) return free;
    const start = this.end;
    this.end += getCapacity(size);
    this.numbers = ensureLength(this.numbers, this.end);
    return start;
  }
}

function getCapacity(size: number): number {
  return size === 0 ? 0 : 1 << (size - 1);
}

/** Returns the smallest size class whose capacity is at least `length`. */
function sizeFor(length: number): number {
  return length === 0 ? 0 : 33 - Math.clz32(length - 1);
}
