import { unique } from '@tocsin/common/collections';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import {
  type AlertRow,
  type BacktestResult,
  type Firing,
  formatGaps,
  formatPeriod,
  getAlertName,
  listUnexaminedAlerts,
  type Period,
  type Recording,
} from '@tocsin/notifier/backtest';
import type { ReplayedFirings } from './replay-firings';

/** The findings of a backtest, before they are formatted. */
export interface BacktestFindings {
  readonly period: Period;
  /** What begins later than `--from`, and so starts the period. Null if the period is the requested one. */
  readonly shortenedBy: 'timeline' | 'metrics' | null;
  /** Whether the period is shorter because older events or metrics were deleted, as far as the timeline can tell. */
  readonly isCutByRetention: boolean;
  /** Null without `--notifier.url`. */
  readonly recording: Recording | null;
  readonly replayed: ReplayedFirings;
  /** The acknowledged firings that the base's rules don't reproduce, oldest first. */
  readonly unreproduced: readonly Firing[];
  readonly result: BacktestResult;
}

/** The result of `tocsin backtest`, as `--output=json` prints it. docs/reference/backtest.md explains the fields. */
export type BacktestView = ReturnType<typeof toBacktestView>;

const NONE = { before: 0, after: 0 };

/** Builds the output of `tocsin backtest --output=json`. */
export function toBacktestView(findings: BacktestFindings) {
  const { period, shortenedBy, isCutByRetention, recording, replayed, unreproduced, result } = findings;
  const changedRules = replayed.tested.filter(({ isChanged }) => isChanged).map(({ name }) => name);
  const untestedNames = new Set(replayed.untested.map(({ name }) => name));
  const tested = result.alerts.filter(({ alertname }) => !untestedNames.has(alertname));
  const quiet = changedRules.filter((name) => !tested.some(({ alertname }) => alertname === name));
  const reloadsMs = recording?.changedAtMs.filter((atMs) => atMs >= period.fromMs) ?? [];
  return {
    ...formatPeriod(period),
    shortenedBy,
    isCutByRetention,
    fired: result.fired,
    changedRules,
    replayedRules: replayed.tested.length,
    missingLabels: listMissingLabels(recording?.firings.all ?? [], replayed.firings.before),
    unreproduced: unreproduced.map(({ labels, startsAtMs }) => ({ labels, startsAt: formatRfc3339Millis(startsAtMs) })),
    check: recording && {
      recorded: result.recordedPages.length,
      reproduced: result.recordedPages.length - result.unreproducedPages.length,
      reloads: reloadsMs.map((atMs) => formatRfc3339Millis(atMs)),
    },
    gaps: formatGaps(recording?.gaps ?? [], period),
    receivers: result.receivers,
    alerts: [...tested, ...quiet.map(toQuietRow)],
    notTested: replayed.untested.map(({ name, reason, hasFailed }) => ({ alertname: name, reason, failed: hasFailed })),
    inconclusive: listUnexaminedAlerts({
      ...result,
      period,
      recording,
      changedNames: new Set(changedRules),
      untestedNames,
      unreproducedFirings: unreproduced,
    }),
    lost: result.lost.map(({ labels, startsAtMs, ...others }) => {
      return { labels, startsAt: formatRfc3339Millis(startsAtMs), ...others };
    }),
  };
}

/** Returns the names of the labels that all recorded alerts of a rule have, and none of its replayed ones. */
function listMissingLabels(recorded: readonly Firing[], replayed: readonly Firing[]): string[] {
  const recordedByName = Map.groupBy(recorded, getAlertName);
  const missing = [...Map.groupBy(replayed, getAlertName)].flatMap(([alertname, own]) => {
    const real = recordedByName.get(alertname) ?? [];
    const common = Object.keys(real[0]?.labels ?? {}).filter((name) => real.every(({ labels }) => name in labels));
    return common.filter((name) => !own.some(({ labels }) => name in labels));
  });
  return unique(missing).sort();
}

/** Returns the row of a changed rule that has data, and fires in neither version. */
function toQuietRow(alertname: string): AlertRow {
  return { alertname, fired: NONE, pages: NONE, noLongerFiring: { total: 0, acknowledged: 0 }, neverFired: 0 };
}
