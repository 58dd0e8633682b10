import { sumBy } from '@tocsin/common/collections';
import { estimateTextBytes } from '@tocsin/common/text';

/** A metric's `TYPE`, `HELP`, and `UNIT`, from a scrape, a push, or remote write. */
export interface MetadataEntry {
  /** In lower case: `counter`, `gauge`, `histogram`, `summary`, `unknown` and those of OpenMetrics. */
  readonly type: string;
  readonly help: string;
  /** '' if there is none. */
  readonly unit: string;
}

/** The most entries per metric. Different sources may describe the same metric differently. */
const MAX_ENTRIES = 10;

/** Longer entries are ignored, so that a few of them can't evict all others. */
const MAX_LENGTH = 4_096;

/** The bytes of an entry besides its characters. */
const ENTRY_BYTES = 200;

/** The metadata of all metrics, used for autocompletion and help. Nothing else depends on it, so it isn't persisted. */
export class MetricMetadata {
  private readonly byName = new Map<string, MetadataEntry[]>();
  private bytes = 0;

  /** Beyond `maxBytes` of heap, the metrics that were added first are evicted. */
  constructor(private readonly maxBytes = Infinity) {}

  /** The distinct entries of each metric, oldest first. */
  get entries(): ReadonlyMap<string, readonly MetadataEntry[]> {
    return this.byName;
  }

  add(name: string, { type, help, unit }: MetadataEntry): void {
    if (name.length + help.length + unit.length > MAX_LENGTH) return;
    const known = this.byName.get(name) ?? [];
    if (known.some((entry) => entry.type === type && entry.help === help && entry.unit === unit)) return;
    const entries = [...known, { type, help, unit }].slice(-MAX_ENTRIES);
    this.byName.set(name, entries);
    this.bytes += estimateBytes(name, entries) - estimateBytes(name, known);
    if (this.bytes > this.maxBytes) this.evictOldest();
  }

  /** Frees a tenth of the limit in one pass, because finding the first key of a `Map` gets slower with each deletion. */
  private evictOldest(): void {
    for (const [name, entries] of this.byName) {
      if (this.bytes <= 0.9 * this.maxBytes) return;
      this.byName.delete(name);
      this.bytes -= estimateBytes(name, entries);
    }
  }
}

function estimateBytes(name: string, entries: readonly MetadataEntry[]): number {
  return sumBy(entries, ({ type, help, unit }) => ENTRY_BYTES + sumBy([name, type, help, unit], estimateTextBytes));
}
