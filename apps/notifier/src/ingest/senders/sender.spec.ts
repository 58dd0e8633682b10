import type { Alert } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { anAlert } from '../../app/testing/an-alert';
import { advanceSender, getSenderState, nameSender, type SenderRecord } from './sender';

const FIRING = { endsAtMs: Infinity };
const FROM_SCRIPT = { ...FIRING, generatorURL: '', timeout: true };
const watchdog = anAlert('Watchdog', FIRING);
const diskFull = anAlert('DiskFull', FIRING);
const diskResolved = anAlert('DiskFull', { endsAtMs: 0 });

type Request = readonly [second: number, alert: Alert];

const at = (alert: Alert, ...seconds: number[]): Request[] => seconds.map((second) => [second, alert]);

function getStateAt(second: number, requests: readonly Request[], listeningSinceSecond = 0) {
  let sender: SenderRecord | undefined;
  for (const [sentAt, alert] of requests) sender = advanceSender(sender, 'eu', [alert], sentAt * 1_000);
  return sender && getSenderState(sender, listeningSinceSecond * 1_000, second * 1_000);
}

describe('getSenderState', () => {
  const heartbeats = at(watchdog, 0, 60, 120);
  const repeats = at(diskFull, 0, 60, 120, 180);

  it.each<[string, Request[], number, string]>([
    ['a heartbeat that is a little slow', heartbeats, 205, 'on time'],
    ['a heartbeat that stops', heartbeats, 215, 'late'],
    ['a heartbeat that stopped days ago', heartbeats, 500_000, 'late'],
    ['a heartbeat from a script', at(anAlert('Heartbeat', FROM_SCRIPT), 0, 3_600, 7_200), 13_000, 'late'],
    ['a heartbeat that returns', [...heartbeats, ...at(watchdog, 3_000)], 3_010, 'on time'],
    ['a heartbeat that returns and stops again', [...heartbeats, ...at(watchdog, 3_000)], 3_100, 'late'],
    ['a restart that crashes before its heartbeat', [...heartbeats, ...at(diskFull, 600, 605)], 700, 'late'],
    ['a restart whose heartbeat is second', [...heartbeats, ...at(diskFull, 600), ...at(watchdog, 610)], 705, 'late'],
    ['a restart without the heartbeat rule', [...heartbeats, ...at(diskFull, 600, 660, 720, 780)], 900, 'irregular'],
    ['two replicas with one name', at(watchdog, 0, 5, 60, 65, 120, 125), 179, 'on time'],
    ['a heartbeat after another alert', [...at(diskFull, 0), ...heartbeats, ...at(diskResolved, 121)], 300, 'late'],
    ['an alert that is neither repeated nor resolved', repeats, 280, 'late'],
    ['an alert that a restarted sender forgot an hour ago', repeats, 4_000, 'irregular'],
    ['an alert that resolves', [...repeats, ...at(diskResolved, 200)], 400, 'irregular'],
    ['an alert that others replace', [...repeats, ...at(anAlert('Other', FIRING), 310)], 500, 'irregular'],
    ['a single alert', at(diskFull, 0), 400, 'irregular'],
    ['retries', at(watchdog, 0, 0.1, 0.2, 0.3), 400, 'irregular'],
    ['alerts at odd times', at(diskFull, 0, 10, 200, 230), 900, 'irregular'],
    ['an hourly job that fails four times', at(diskFull, 0, 3_600, 7_200, 10_800), 10_900, 'irregular'],
    ['a script that resolves by going silent', at(anAlert('Down', FROM_SCRIPT), 0, 60, 120, 180), 400, 'irregular'],
  ])('judges %s', (_, requests, second, state) => {
    expect(getStateAt(second, requests)).toBe(state);
  });

  it('gives a sender time after the notifier was down', () => {
    expect([1_010, 1_100].map((second) => getStateAt(second, heartbeats, 1_000))).toEqual(['awaited', 'late']);
  });
});

describe('nameSender', () => {
  it.each([
    ['http://user:secret@prometheus-eu:9090/graph?g0.expr=up', 'prometheus-eu:9090'],
    ['https://example.org/prometheus/eu/graph?g0.expr=up', 'example.org/prometheus/eu'],
    ['https://grafana/alerting/grafana/a1/view', 'grafana'],
    ['', '10.0.0.1'],
    ['/graph', '10.0.0.1'],
    [`http://${'a'.repeat(200)}`, 'a'.repeat(100)],
  ])('names the sender of %j', (generatorURL, name) => {
    expect(nameSender([{ generatorURL }], { login: undefined, address: '10.0.0.1' })).toBe(name);
  });

  it.each([
    ['http://prometheus:9090/graph', 'prometheus:9090 (eu)'],
    ['', 'eu'],
  ])('adds the login to the sender of %j', (generatorURL, name) => {
    expect(nameSender([{ generatorURL }], { login: 'eu', address: '10.0.0.1' })).toBe(name);
  });
});
