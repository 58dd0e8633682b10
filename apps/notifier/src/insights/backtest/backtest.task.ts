import { findMax } from '@tocsin/common/collections';
import { DAY_MS } from '@tocsin/common/time/units';
import type { Zone } from '@tocsin/go/time/zone';
import { applyOverrides } from '../../on-call/shifts/live-override';
import { readSuppressionText } from '../../storage/timeline/alert-events';
import { createPersonTest } from '../../storage/timeline/pages';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { SimulatedNotifier, type SimulationObserver } from '../explain/simulation/simulated-notifier.task';
import { compareSides, type Comparison } from './comparison';
import { type Firing, FiringIndex, type Period } from './firing';
import { listFiringMessages } from './firing-messages';
import { FirstDeliveries } from './first-deliveries';
import {
  explainLoss,
  findDeadEnd,
  isAnyNotified,
  listUnnotified,
  type LostAlert,
  toLostAlert,
  type UnnotifiedAlert,
} from './lost-alerts';
import { planResponses, scheduleLateResponses } from './plan-responses';
import type { Recording } from './recording';
import type { Side, Sides, SimulatedSide } from './side';

/** What a backtest compares. */
interface BacktestInput {
  readonly period: Period;
  /** The time zone of the night. */
  readonly zone: Zone;
  readonly recording: Recording;
  readonly sides: Sides<Side>;
  /** Gets the share of the simulations that is done, from 0 to 1. */
  readonly onProgress: (share: number) => void;
}

/** The result of a backtest. */
export interface BacktestResult extends Comparison {
  /** Oldest first. */
  readonly lost: readonly LostAlert[];
  readonly sides: Sides<SimulatedSide>;
}

/** The options of one simulation. */
interface SimulationOptions {
  readonly recording: Recording;
  readonly period: Period;
  readonly onProgress?: (share: number) => void;
  /** Gets the events that say why alerts are suppressed. Without it, flushes record no events, which is faster. */
  readonly onSuppression?: (event: TimelineEvent) => void;
}

/**
 * Alerts that ended less than this long before the period are simulated too, because they have set the timers of the
 * groups that are open when it begins.
 */
export const WARM_UP_MS = DAY_MS;

/** How long after the period an alert that is still firing may notify someone without counting as lost. */
const GRACE_MS = 3_600_000;

/** Simulates what the notifier would have done with two configurations. It sends and stores nothing. */
export class BacktestRun {
  constructor(private readonly input: BacktestInput) {}

  async run(): Promise<BacktestResult> {
    const { period, zone, recording, sides: given, onProgress } = this.input;
    const options = { recording, period };
    const before = await this.simulate(given.before, { ...options, onProgress: (share) => onProgress(share / 2) });
    const after = await this.simulate(given.after, { ...options, onProgress: (share) => onProgress((1 + share) / 2) });
    const sides = { before, after };
    const lost = await this.confirmLosses(listUnnotified(recording, sides, period), before);
    return { ...compareSides({ period, zone, recording, sides }), lost, sides };
  }

  /**
   * Returns the alerts about which only the base notifies anyone. On either side, a recorded acknowledgement can come
   * before an alert's first page and prevent it. So these alerts are simulated again without any response.
   */
  private async confirmLosses(unnotified: readonly UnnotifiedAlert[], before: SimulatedSide): Promise<LostAlert[]> {
    const { after } = this.input.sides;
    const suppressions: TimelineEvent[] = [];
    const suspects = unnotified.flatMap(({ firings }) => firings);
    const unansweredAfter = await this.simulateUnanswered(after, suspects, (event) => suppressions.push(event));
    const silent = unnotified.filter(({ firings }) => !isAnyNotified(unansweredAfter, firings));

    const baseSuspects = silent.flatMap(({ baseFirings }) => (isAnyNotified(before, baseFirings) ? [] : baseFirings));
    const unansweredBefore = await this.simulateUnanswered(before, baseSuspects);
    const lost = silent.filter(({ baseFirings }) => {
      return isAnyNotified(before, baseFirings) || isAnyNotified(unansweredBefore, baseFirings);
    });
    return lost.map((alert) => toLostAlert(alert, explainLoss(alert.firings[0], after.config, suppressions)));
  }

  /** Simulates a side without responses, for as long as it takes to tell whether `firings` notify anyone. */
  private simulateUnanswered(
    side: Side,
    firings: readonly Firing[],
    onSuppression?: SimulationOptions['onSuppression'],
  ): Promise<SimulatedSide> {
    const { recording, period } = this.input;
    const routed = firings.filter((firing) => findDeadEnd(firing, side.config) === null);
    return this.simulate(side, {
      recording: { ...recording, responses: [] },
      period: findSpan(routed, period.toMs + GRACE_MS),
      ...(onSuppression && { onSuppression }),
    });
  }

  private async simulate(side: Side, options: SimulationOptions): Promise<SimulatedSide> {
    const { recording, period, onProgress, onSuppression } = options;
    const { fromMs, toMs: endMs } = period;
    const relevant = side.firings.all.filter((one) => one.receivedAtMs <= endMs && one.endsAtMs >= fromMs - WARM_UP_MS);
    const alerts = listFiringMessages(relevant, endMs);
    const startMs = alerts[0]?.atMs ?? endMs;
    const base = this.input.sides.before.config;
    const plan = planResponses(recording, new FiringIndex(relevant), base);
    const deliveries: TimelineEvent[] = [];
    const firstDeliveries = new FirstDeliveries(side.firings, createPersonTest(side.config));

    const onDelivered = (event: TimelineEvent): void => {
      deliveries.push(event);
      for (const { firing, kind } of firstDeliveries.add(event)) {
        const late = plan.lateByFiring.get(firing);
        if (late?.trigger === kind) notifier.addResponses(scheduleLateResponses(late, event.atMs));
      }
    };
    const observer: SimulationObserver = {
      needsFlushEvents: onSuppression !== undefined,
      onTime: (nowMs) => onProgress?.((nowMs - startMs) / Math.max(1, endMs - startMs)),
      onEvent: (event) => {
        if (event.kind === 'delivered') onDelivered(event);
        else if (event.kind === 'verdict' && readSuppressionText(event) !== null) onSuppression?.(event);
      },
    };
    const { silences, rechecksAtMs } = recording;
    const scenario = { startMs, endMs, alerts, silences, acknowledgements: plan.timed, rechecksAtMs };
    const config = applyOverrides(side.config, recording.overrides);
    const notifier = new SimulatedNotifier(config, scenario, observer);
    await notifier.run();
    return { ...side, deliveries, firstDeliveries };
  }
}

/** Returns the period from the first start to the last end of these firings, but no later than `latestMs`. */
function findSpan(firings: readonly Firing[], latestMs: number): Period {
  const fromMs = firings.reduce((earliestMs, { receivedAtMs }) => Math.min(earliestMs, receivedAtMs), latestMs);
  const toMs = findMax(firings, ({ endsAtMs }) => endsAtMs);
  return { fromMs, toMs: Math.min(toMs, latestMs) };
}
