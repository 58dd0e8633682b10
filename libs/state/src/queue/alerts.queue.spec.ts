import { describe, expect, it } from 'vitest';
import {
  type AlertMessage,
  type AlertsMessage,
  alertsQueue,
  mergeAlertsMessages,
  splitAlertsMessage,
} from './alerts.queue';

const MINUTE_MS = 60_000;

/** Times are minutes. */
function anAlert(alertname: string, start: number, end: number): AlertMessage {
  const times = { startsAtMs: start * MINUTE_MS, endsAtMs: end * MINUTE_MS };
  return { labels: { alertname }, annotations: {}, generatorURL: '', ...times };
}

function at(minute: number, ...alerts: AlertMessage[]): AlertsMessage {
  return { v: 1, ruleGroupId: 'g', slotMs: minute * MINUTE_MS, alerts };
}

/** Merges the messages in order, and describes each alert as `name evaluation-time end`. */
function merge(messages: readonly AlertsMessage[], nowMinute: number): string[] {
  const { alerts, slotMs } = messages.reduce((a, b) => mergeAlertsMessages(a, b, nowMinute * MINUTE_MS));
  return alerts.map(({ labels, evaluatedAtMs = slotMs, endsAtMs }) => {
    return `${labels['alertname']} ${evaluatedAtMs / MINUTE_MS} ${endsAtMs / MINUTE_MS}`;
  });
}

describe('mergeAlertsMessages', () => {
  it.each([
    ['keeps the later state of an alert', [at(1, anAlert('A', 0, 5)), at(2, anAlert('A', 0, 2))], ['A 2 2']],
    ['keeps the later state if it was added first', [at(2, anAlert('A', 0, 2)), at(1, anAlert('A', 0, 5))], ['A 2 2']],
    [
      'keeps an alert that later evaluations do not send, with its own evaluation time',
      [at(1, anAlert('A', 0, 5)), at(2, anAlert('B', 0, 6)), at(3, anAlert('B', 0, 7))],
      ['A 1 5', 'B 3 7'],
    ],
    [
      'keeps a resolved alert long after it was last repeated',
      [at(1, anAlert('A', 0, 1)), at(90, anAlert('B', 0, 94))],
      ['A 1 1', 'B 90 94'],
    ],
    [
      'keeps a resolved alert that notifiers know, even if it flapped in the meantime',
      [at(1, anAlert('A', 0, 1)), at(2, anAlert('A', 2, 6)), at(3, anAlert('A', 2, 3)), at(90)],
      ['A 3 3'],
    ],
    [
      'keeps an alert that fired and resolved in the queue for 20 minutes',
      [at(1), at(2, anAlert('A', 2, 6)), at(3, anAlert('A', 2, 3)), at(22)],
      ['A 3 3'],
    ],
    ['drops that alert afterward', [at(1), at(2, anAlert('A', 2, 6)), at(3, anAlert('A', 2, 3)), at(23)], []],
    [
      'prefers the new message after the clock was set back',
      [at(500, anAlert('A', 0, 504)), at(2, anAlert('A', 0, 2))],
      ['A 2 2'],
    ],
  ])('%s', (_, messages, expected) => expect(merge(messages, 100)).toEqual(expected));
});

describe('splitAlertsMessage', () => {
  function alertsOfPods(alertname: string, count: number, start = 0, end = start + 4): AlertMessage[] {
    const alert = anAlert(alertname, start, end);
    return Array.from({ length: count }, (_, pod) => ({ ...alert, labels: { alertname, pod: `p${start}-${pod}` } }));
  }

  it('leaves a message of 1,000 alerts as it is', () => {
    const message = at(0, ...alertsOfPods('A', 1_000));
    expect(splitAlertsMessage(message)).toEqual([message]);
  });

  it('sends every alert once, in batches of up to about 1,000, and the smallest alert names first', () => {
    const alerts = [...alertsOfPods('Huge', 16_000), ...alertsOfPods('Large', 1_500), ...alertsOfPods('Small', 3)];
    const batches = splitAlertsMessage(at(0, ...alerts));
    const names = batches.map((batch) => [...new Set(batch.alerts.map(({ labels }) => labels['alertname']))].join());
    expect(names).toEqual(['Small', 'Large', 'Large', ...Array<string>(16).fill('Huge')]);
    expect(Math.max(...batches.map((batch) => batch.alerts.length))).toBeLessThan(1_100);
    const sent = batches.flatMap((batch) => batch.alerts);
    expect([sent.length, new Set(sent).size]).toEqual([alerts.length, alerts.length]);
    expect(new Set(batches.map(alertsQueue.key)).size).toBe(batches.length);
  });

  it('keeps two states of the same alert in one batch, and in order', () => {
    const batches = splitAlertsMessage(at(2, ...alertsOfPods('A', 1_500, 0, 2), ...alertsOfPods('A', 1_500, 0, 6)));
    for (const { alerts } of batches) {
      const statesByPod = Map.groupBy(alerts, ({ labels }) => labels['pod']);
      const orders = Array.from(statesByPod.values(), (states) =>
        states.map(({ endsAtMs }) => endsAtMs / MINUTE_MS).join(),
      );
      expect(new Set(orders)).toEqual(new Set(['2,6']));
    }
  });

  it('lets the queue stop growing under churn without notifiers, even if the number of batches keeps changing', () => {
    const jobs = new Map<string, AlertsMessage>();
    const sizes: number[] = [];
    for (let round = 1; round <= 18; round++) {
      // The alerts that fired in one round resolve in the next, which has another number of batches.
      const minute = 10 * round;
      const steady = alertsOfPods('A', round % 2 === 0 ? 1_000 : 0, 0, minute + 4);
      const churning = [...alertsOfPods('A', 100, minute - 10, minute), ...alertsOfPods('A', 100, minute)];
      for (const batch of splitAlertsMessage(at(minute, ...steady, ...churning))) {
        const waiting = jobs.get(alertsQueue.key(batch));
        jobs.set(alertsQueue.key(batch), waiting ? mergeAlertsMessages(waiting, batch, batch.slotMs) : batch);
      }
      sizes.push([...jobs.values()].reduce((sum, { alerts }) => sum + alerts.length, 0));
    }
    expect(sizes[17]).toBe(sizes[7]);
  });
});
