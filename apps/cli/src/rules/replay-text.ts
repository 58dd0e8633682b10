import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import type { ReplayReport } from '@tocsin/evaluator/replay/replay-rules.service';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type Labels, labelSetText } from '@tocsin/labels/label-set';
import { textTable } from '../command-line/text-output';

/** Output of `tocsin rules replay --output=json`. */
export interface ReplayView {
  readonly from: string;
  readonly to: string;
  readonly evaluations: number;
  /** Samples of recorded series, ALERTS and ALERTS_FOR_STATE. */
  readonly samples: number;
  readonly isWritten: boolean;
  readonly episodes: readonly {
    readonly startsAt: string;
    /** Null: still firing at the end. */
    readonly endsAt: string | null;
    readonly labels: Labels;
    readonly annotations: Labels;
  }[];
  readonly failures: ReplayReport['failures'];
}

export function replayView(
  report: ReplayReport,
  { fromMs, toMs, isWritten }: { fromMs: number; toMs: number; isWritten: boolean },
): ReplayView {
  const { evaluations, samples, failures } = report;
  const episodes = report.episodes.map(({ firedAtMs, resolvedAtMs, labels, annotations }) => ({
    startsAt: formatRfc3339Millis(firedAtMs),
    endsAt: resolvedAtMs === null ? null : formatRfc3339Millis(resolvedAtMs),
    labels,
    annotations,
  }));
  const range = { from: formatRfc3339Millis(fromMs), to: formatRfc3339Millis(toMs) };
  return { ...range, evaluations, samples, isWritten, episodes, failures };
}

export function replayText({ from, to, evaluations, samples, isWritten, episodes, failures }: ReplayView): string {
  const rows = episodes.map(({ startsAt, endsAt, labels }) => {
    const duration = endsAt === null ? 'firing' : formatPrometheusDuration(Date.parse(endsAt) - Date.parse(startsAt));
    return [`  ${startsAt}`, duration, labelSetText(labels)];
  });
  const failed = failures.map(({ file, group, rule, reason, count }) => {
    return `  ${file} ${group} ${rule}: ${reason} (${count} times)\n`;
  });
  return [
    `From ${from} to ${to}: ${evaluations} evaluations, ${samples} samples ${isWritten ? 'written' : 'not written'}\n\n`,
    episodes.length === 0 ? 'No alert fired.\n' : `Alerts and how long they fired\n${textTable(rows)}`,
    ...(failed.length === 0 ? [] : ['\nFailed\n', ...failed]),
  ].join('');
}
