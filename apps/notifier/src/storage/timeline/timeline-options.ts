/** The command-line settings of the timeline. */
export abstract class TimelineOptions {
  /** How long events are kept, ms. Default: 35 days. Source: `--timeline.retention`. */
  abstract readonly timelineRetentionMs: number;
  /** Null for the storage's default. Source: `--timeline.max-bytes`, or `--timeline.max-entries`. */
  abstract readonly timelineMaxBytes: number | null;
}
