// Simulates the four weeks before the demo's day, so that the report has something to show.
import { ascending } from '@tocsin/common/order';
import { MINUTE_MS } from '@tocsin/common/time/units';
import { fingerprint } from '@tocsin/labels/fingerprint';
import type { Labels } from '@tocsin/labels/label-set';
import { type Firing, listFiringMessages, type TimelineEvent } from '@tocsin/notifier/backtest';
import type { NotifierConfig } from '@tocsin/notifier/config';
import { SimulatedNotifier, type SimulatedResponse } from '@tocsin/notifier/simulation';
import type { PastAlert } from './day';

/**
 * Returns the timeline events of these alerts, oldest first. `nowMs` is the start of the demo. It runs the notifier's
 * simulator, which is much faster than playing the weeks with rules and metrics.
 */
export async function simulatePastWeeks(
  alerts: readonly PastAlert[],
  config: NotifierConfig,
  nowMs: number,
): Promise<TimelineEvent[]> {
  const firings: Firing[] = [];
  const responses: SimulatedResponse[] = [];
  for (const { labels, fired } of alerts) {
    for (const [daysAgo, hour, minutes, by, afterMinutes = 0] of fired) {
      const start = new Date(nowMs);
      start.setDate(start.getDate() - daysAgo);
      // The minute varies with the day, so that the times don't look made up.
      const firing = toFiring(labels, start.setHours(hour, (daysAgo * 17) % 60, 0, 0), minutes);
      firings.push(firing);
      if (by !== undefined) responses.push(toAcknowledgement(firing, by, afterMinutes));
    }
  }
  const messages = listFiringMessages(firings, nowMs);
  const acknowledgements = responses.sort(ascending('atMs'));
  const scenario = {
    startMs: messages[0]?.atMs ?? nowMs,
    endMs: nowMs,
    alerts: messages,
    silences: [],
    acknowledgements,
  };
  const { events } = await new SimulatedNotifier(config, scenario).run();
  return events.map(({ state: _, ...event }) => event);
}

function toFiring(labels: Labels, startsAtMs: number, minutes: number): Firing {
  const alert = { fingerprint: fingerprint(labels), labels, annotations: {}, generatorURL: '' };
  const times = { startsAtMs, receivedAtMs: startsAtMs, endsAtMs: startsAtMs + minutes * MINUTE_MS };
  return { ...alert, ...times, isAbandoned: false, noDataChanges: [], replay: null };
}

function toAcknowledgement(firing: Firing, by: string, afterMinutes: number): SimulatedResponse {
  const alerts = [{ fingerprint: firing.fingerprint, exceptReceivers: [] }];
  const atMs = firing.startsAtMs + afterMinutes * MINUTE_MS;
  return { action: 'acknowledged', atMs, by, note: '', untilMs: null, alerts };
}
