import { estimateTextBytes } from '@tocsin/common/text';

/** The bytes of a label name's entry, most of which its `Map` takes. */
const NAME_BYTES = 280;

/** A label name, with all values that it has in the index. */
export interface LabelName {
  readonly name: string;
  /** The ID of the label pair with each value. */
  readonly pairs: Map<string, number>;
}

/** Interns label pairs (a name with a value), and gives each a numeric ID. */
export class LabelPairs {
  /** The estimated memory used by label names and values. */
  bytes = 0;
  private readonly byName = new Map<string, LabelName>();
  private readonly nameByPair: LabelName[] = [];
  private readonly values: string[] = [];
  private readonly removed: number[] = [];
  /** The IDs of removed label pairs that are available for reuse. */
  private readonly free: number[] = [];
  /** The pair that `findOrAdd` returned last. */
  private last = -1;

  /** One more than the highest ID of a label pair. */
  get end(): number {
    return this.values.length;
  }

  /** All names that have pairs. */
  names(): Iterable<string> {
    return this.byName.keys();
  }

  withName(name: string): LabelName | undefined {
    return this.byName.get(name);
  }

  find(name: string, value: string): number | undefined {
    return this.byName.get(name)?.pairs.get(value);
  }

  /** Returns a pair's ID, adding the pair if it is new. Copy substrings of larger strings with `copyText` first. */
  findOrAdd(name: string, value: string): number {
    // Fast path: data files loaded at startup mostly list label pairs in ID order, so try the next ID first.
    const next = this.last + 1;
    if (this.values[next] === value && this.nameByPair[next]!.name === name) return (this.last = next);
    const entry = this.byName.get(name) ?? this.addName(name);
    return (this.last = entry.pairs.get(value) ?? this.add(entry, value));
  }

  getName(pair: number): LabelName {
    return this.nameByPair[pair]!;
  }

  getValue(pair: number): string {
    return this.values[pair]!;
  }

  remove(pair: number): void {
    const { name, pairs } = this.nameByPair[pair]!;
    pairs.delete(this.values[pair]!);
    if (pairs.size === 0) {
      this.byName.delete(name);
      this.bytes -= NAME_BYTES;
    }
    this.bytes -= estimateBytes(name, this.values[pair]!);
    this.values[pair] = '';
    this.removed.push(pair);
  }

  /** Allows the IDs of removed label pairs to be reused. */
  releaseNumbers(): void {
    this.free.push(...this.removed.splice(0));
  }

  private add(entry: LabelName, value: string): number {
    const pair = this.free.pop() ?? this.values.length;
    entry.pairs.set(value, pair);
    this.nameByPair[pair] = entry;
    this.values[pair] = value;
    this.bytes += estimateBytes(entry.name, value);
    return pair;
  }

  private addName(name: string): LabelName {
    const entry = { name, pairs: new Map<string, number>() };
    this.byName.set(name, entry);
    this.bytes += NAME_BYTES;
    return entry;
  }
}

/** Estimates the memory used by a label pair, including the overhead of its lookup entries. */
function estimateBytes(name: string, value: string): number {
  return estimateTextBytes(name) + estimateTextBytes(value) + 64;
}

/** Returns a copy of a string. A substring keeps its whole parent alive, such as a scrape response; a copy does not. */
export function copyText(text: string): string {
  const copy = Buffer.from(text).toString();
  // Unpaired surrogates would become other characters.
  return copy === text ? copy : text;
}
