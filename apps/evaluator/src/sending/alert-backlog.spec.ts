import type { AlertMessage } from '@tocsin/state/queue/alerts.queue';
import { describe, expect, it } from 'vitest';
import { AlertBacklog, toDelayedMessage, toWaitingAlerts, type WaitingAlert } from './alert-backlog';

function alert(name: string, endsAtMs = 0): AlertMessage {
  return { labels: { alertname: name }, annotations: {}, startsAtMs: 0, endsAtMs, generatorURL: '' };
}

function waiting(...alerts: readonly AlertMessage[]): WaitingAlert[] {
  return toWaitingAlerts({ v: 1, ruleGroupId: 'g', slotMs: 0, alerts: [...alerts] }, false, 0);
}

function names(alerts: readonly WaitingAlert[]): (string | undefined)[] {
  return alerts.map(({ alert }) => alert.labels['alertname']);
}

describe('AlertBacklog', () => {
  it('returns the oldest alerts first, and keeps them until they are removed', () => {
    const backlog = new AlertBacklog(10);
    backlog.add(waiting(alert('a'), alert('b'), alert('c')));
    expect(names(backlog.oldest(2))).toEqual(['a', 'b']);
    expect(backlog.size).toBe(3);
    backlog.remove(backlog.oldest(2));
    expect(names(backlog.oldest(2))).toEqual(['c']);
  });

  it('keeps only the latest message about an alert, at its new position', () => {
    const backlog = new AlertBacklog(10);
    backlog.add(waiting(alert('a', 1), alert('b', 1)));
    backlog.add(waiting(alert('a', 2)));
    expect(backlog.oldest(10).map(({ alert }) => [alert.labels['alertname'], alert.endsAtMs])).toEqual([
      ['b', 1],
      ['a', 2],
    ]);
  });

  it('keeps the message about the later evaluation if an earlier one is added after it', () => {
    const backlog = new AlertBacklog(10);
    const later = waiting(alert('a', 2)).map((one) => ({ ...one, evaluationTimeMs: 1_000 }));
    backlog.add(later);
    backlog.add(waiting(alert('a', 1)));
    expect(backlog.oldest()).toEqual(later);
  });

  it('drops the oldest alerts beyond its capacity and returns their number', () => {
    const backlog = new AlertBacklog(2);
    expect(backlog.add(waiting(alert('a'), alert('b')))).toBe(0);
    expect(backlog.add(waiting(alert('c'), alert('d'), alert('e')))).toBe(3);
    expect(names(backlog.oldest(10))).toEqual(['d', 'e']);
  });

  it('drops the oldest alerts of a flood, and keeps older alerts with other names', () => {
    const backlog = new AlertBacklog(4);
    const flood = ['1', '2', '3', '4', '5'].map((pod) => ({ ...alert('flood'), labels: { alertname: 'flood', pod } }));
    expect(backlog.add(waiting(alert('a'), ...flood, alert('b')))).toBe(3);
    expect(backlog.oldest().map(({ alert }) => Object.values(alert.labels).join())).toEqual([
      'a',
      'flood,4',
      'flood,5',
      'b',
    ]);
  });

  it('keeps a newer message about an alert that was being sent', () => {
    const backlog = new AlertBacklog(10);
    backlog.add(waiting(alert('a', 1)));
    const sent = backlog.oldest(10);
    backlog.add(waiting(alert('a', 2)));
    backlog.remove(sent);
    expect(backlog.oldest(10)).toEqual(waiting(alert('a', 2)));
  });
});

describe('sentAt', () => {
  it.each([
    ['does not change an alert before its end time', 340_000, 339_999, 340_000],
    ['extends a firing alert that waited until its end time', 340_000, 340_000, 580_000],
    ['extends a firing alert that waited longer', 340_000, 1_000_000, 1_240_000],
    ['does not change an alert that resolved at the evaluation', 100_000, 1_000_000, 100_000],
    ['does not change an alert that resolved before', 40_000, 1_000_000, 40_000],
  ])('%s', (_, endsAtMs, nowMs, sentEndMs) => {
    expect(toDelayedMessage({ alert: alert('a', endsAtMs), evaluationTimeMs: 100_000 }, nowMs)).toEqual(
      alert('a', sentEndMs),
    );
  });
});
