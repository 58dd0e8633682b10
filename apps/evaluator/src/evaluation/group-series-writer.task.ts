import { isDeepStrictEqual } from 'node:util';
import { describeError } from '@tocsin/common/log/log';
import type { Clock, Timer } from '@tocsin/common/time/clock';
import { formatLabelSet } from '@tocsin/labels/label-set';
import type { SampleValue } from '@tocsin/remote-write/write-request';
import type { RuleSeries, SeriesWriter } from '../recording/series-writer';
import type { GroupEvaluation } from './evaluation';
import type { EvaluationReportService } from './evaluation-report.service';
import type { SeriesUse } from './rule-order';

/** How long to buffer a rule's series, so that they can be written in one request with those of the next rules. */
const BATCH_MS = 1_000;

/** Starts like Prometheus's error. It omits the timestamp and value, so that repeats are deduplicated in the log. */
const DUPLICATE =
  'duplicate sample for timestamp: another rule of the group writes the same series. Change the name or a label of one';

/** Writes the series of a rule group in one evaluation. */
export class GroupSeriesWriter {
  /** Known write errors by rule. */
  readonly problems = new Map<string, string>();
  /** The first value written to each series by rules that have the same name and labels as another rule. */
  private readonly firstValues = new Map<string, SampleValue>();
  private batch: RuleSeries[] = [];
  private timer: Timer | null = null;
  private readonly writes: Promise<void>[] = [];

  constructor(
    private readonly writer: SeriesWriter,
    private readonly evaluation: Pick<GroupEvaluation, 'group' | 'signal'>,
    private readonly clock: Clock,
    private readonly report: Pick<EvaluationReportService, 'writeThrew'>,
  ) {}

  /** Adds an error to `problems` if any of the rule's samples were rejected since its last evaluation. */
  collectRejection(ruleId: string): void {
    const rejection = this.writer.takeRejection?.(this.evaluation.group.id, ruleId);
    if (rejection != null) this.problems.set(ruleId, rejection);
  }

  /**
   * Writes a rule's series. If a later rule reads them, waits until they can be queried; otherwise only buffers them.
   */
  async add(series: RuleSeries, { isRead, isDuplicate }: SeriesUse): Promise<void> {
    if (isDuplicate) this.findDuplicates(series);
    if (series.samples.length === 0) return;
    if (isRead) return this.write([series], 'written');
    this.batch.push(series);
    this.timer ??= this.clock.setTimer(BATCH_MS, () => this.writeBatch());
  }

  /** Resolves when all series are queued or have failed. */
  async finish(): Promise<void> {
    this.writeBatch();
    await Promise.all(this.writes);
  }

  /**
   * Detects two rules that write different values to the same series. The metrics store can't detect this, because such
   * samples look the same as those of an evaluation that was repeated after a crash.
   */
  private findDuplicates({ ruleId, samples }: RuleSeries): void {
    for (const { labels, value } of samples) {
      if (value === 'stale') continue;
      const series = formatLabelSet(labels);
      const first = this.firstValues.get(series);
      if (first === undefined) this.firstValues.set(series, value);
      else if (!isDeepStrictEqual(first, value)) this.problems.set(ruleId, DUPLICATE);
    }
  }

  private writeBatch(): void {
    this.timer?.cancel();
    this.timer = null;
    const { batch } = this;
    this.batch = [];
    if (batch.length > 0) this.writes.push(this.write(batch, 'queued'));
  }

  private async write(rules: readonly RuleSeries[], mode: 'queued' | 'written'): Promise<void> {
    const { group, signal } = this.evaluation;
    // The instance that repeats the aborted evaluation will write these series.
    if (signal.aborted) return;
    try {
      const result = await this.writer.write({ groupId: group.id, rules }, mode, signal);
      if (result.kind === 'accepted') return;
      for (const [ruleId, reason] of result.reasons) this.problems.set(ruleId, reason);
    } catch (error) {
      // An unexpected error must not keep alerts from being sent. Retry rule by rule to find which rule causes it.
      const [first, ...others] = rules;
      if (others.length > 0) for (const rule of rules) await this.write([rule], mode);
      else if (first !== undefined) {
        this.report.writeThrew(group, first.ruleId, error);
        this.problems.set(first.ruleId, `unexpected failure: ${describeError(error)}`);
      }
    }
  }
}
