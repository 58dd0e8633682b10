import { setNewest } from '@tocsin/common/collections';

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

/** Longer entries are ignored, because metadata doesn't count toward the memory limit. */
const MAX_LENGTH = 4_096;

/** The metadata of all metrics, used for autocompletion and help. Nothing else depends on it, so it isn't persisted. */
export class MetricMetadata {
  private readonly byName = new Map<string, MetadataEntry[]>();

  /** Beyond `maxNames` metrics, the ones that were added first are evicted. */
  constructor(private readonly maxNames = 100_000) {}

  /** The distinct entries of each metric, oldest first. */
  get entries(): ReadonlyMap<string, readonly MetadataEntry[]> {
    return this.byName;
  }

  add(name: string, { type, help, unit }: MetadataEntry): void {
    if (name.length + help.length + unit.length > MAX_LENGTH) return;
    const known = this.byName.get(name);
    if (known?.some((entry) => entry.type === type && entry.help === help && entry.unit === unit)) return;
    if (known !== undefined) {
      if (known.push({ type, help, unit }) > MAX_ENTRIES) known.shift();
      return;
    }
    setNewest(this.byName, this.maxNames, name, [{ type, help, unit }]);
  }
}
