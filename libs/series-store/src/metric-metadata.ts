/** Source: the TYPE, HELP and UNIT of a metric in a text, or the metadata of remote write. */
export interface MetadataEntry {
  /** In lower case: `counter`, `gauge`, `histogram`, `summary`, `unknown` and those of OpenMetrics. */
  readonly type: string;
  readonly help: string;
  /** '' if there is none. */
  readonly unit: string;
}

/** Different sources may describe a metric differently. */
const MAX_ENTRIES = 10;

/** Longer descriptions are not kept: they do not count for the memory limit. */
const MAX_LENGTH = 4_096;

/** What is known about metrics, for completion and help in queries. Nothing else depends on it, so it is in memory
 *  only. */
export class MetricMetadata {
  private readonly byName = new Map<string, MetadataEntry[]>();

  /** `maxNames`: further names displace those that were added first. */
  constructor(private readonly maxNames = 100_000) {}

  /** Each entry once, the latest last. */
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
    const [first] = this.byName.keys();
    if (first !== undefined && this.byName.size >= this.maxNames) this.byName.delete(first);
    this.byName.set(name, [{ type, help, unit }]);
  }
}
