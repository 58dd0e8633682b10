import { describe, expect, it } from 'vitest';
import { type AlertMessage, type AlertsMessage, mergeAlertsMessages } from './alerts.queue';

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
      'keeps an alert that fired and resolved in the queue for 15 minutes',
      [at(1), at(2, anAlert('A', 2, 6)), at(3, anAlert('A', 2, 3)), at(17)],
      ['A 3 3'],
    ],
    ['drops that alert afterward', [at(1), at(2, anAlert('A', 2, 6)), at(3, anAlert('A', 2, 3)), at(18)], []],
    [
      'prefers the new message after the clock was set back',
      [at(500, anAlert('A', 0, 504)), at(2, anAlert('A', 0, 2))],
      ['A 2 2'],
    ],
  ])('%s', (_, messages, expected) => expect(merge(messages, 100)).toEqual(expected));
});
