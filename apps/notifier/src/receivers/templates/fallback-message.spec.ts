import { describe, expect, it } from 'vitest';
import { aNotification, aNotifiedAlert } from '../integration.contract';
import { buildFallbackMessage, buildSubject } from './fallback-message';
import { NotificationFacts } from './notification-facts';

const named = (...names: string[]) =>
  names.map((alertname, at) => aNotifiedAlert({ fingerprint: `${at}`, labels: alertname === '' ? {} : { alertname } }));

describe('buildSubject', () => {
  it.each([
    ['[FIRING:1] DiskFull', named('DiskFull'), {}],
    ['[FIRING:2] DiskFull', named('DiskFull', 'DiskFull'), {}],
    ['[FIRING:2] DiskFull, HostDown', named('DiskFull', 'HostDown'), {}],
    ['[FIRING:4] A, B and 2 more', named('A', 'B', 'C', 'D'), {}],
    ['[FIRING:1] DiskFull shop', named('DiskFull'), { namespace: 'shop' }],
    ['[FIRING:1] DiskFull eu shop', named('DiskFull'), { alertname: 'DiskFull', namespace: 'shop', cluster: 'eu' }],
    ['[FIRING:1] Disk is full', named(''), {}],
    ['[RESOLVED] DiskFull', [aNotifiedAlert({ endsAtMs: 1 })], {}],
  ])('names the problem: %s', (subject, alerts, groupLabels: Record<string, string>) => {
    expect(buildSubject(new NotificationFacts(aNotification({ alerts, groupLabels }), 'team', ''))).toBe(subject);
  });
});

describe('buildFallbackMessage', () => {
  const long = 'x'.repeat(100_000);
  const many = Object.fromEntries(Array.from({ length: 999 }, (_, at) => [`a${at}`, 'x'.repeat(100)]));

  it.each([
    ['a long value', { long }],
    ['a long name', { [long]: 'x' }],
    ['many pairs', many],
  ])('stays small with %s everywhere, and keeps the name and status of an alert', (_, pairs) => {
    const labels = { ...pairs, alertname: 'DiskFull' };
    const alert = aNotifiedAlert({ labels, annotations: { ...pairs, tocsin_no_data: long }, endsAtMs: 1 });
    const facts = new NotificationFacts(aNotification({ alerts: [alert], groupLabels: labels }), 'team', '');
    const { subject, body } = buildFallbackMessage(facts, long);
    expect(subject.length + body.length).toBeLessThan(10_000);
    expect(body).toMatch(/^unknown .*alertname="DiskFull"/);
  });
});
