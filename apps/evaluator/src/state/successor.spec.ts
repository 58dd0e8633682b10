import type { Labels } from '@tocsin/labels/label-set';
import { describe, expect, it } from 'vitest';
import { Successors } from './successor';

type Successor = readonly [labels: Labels, seriesLabels: string[]];
const successor = (labels: Labels, ...seriesLabels: string[]): Successor => [labels, seriesLabels];
const old = { alertname: 'Disk', host: 'a', severity: 'warning' };
const page = { ...old, severity: 'page' };
const withTeam = { ...old, team: 'db' };

describe('Successors', () => {
  it.each<[string, Successor[], Labels | null]>([
    ['an alert with another value of a rule label', [successor(page, 'alertname', 'host')], page],
    ['no alert of another series', [successor({ ...page, host: 'b' }, 'alertname', 'host')], null],
    ['no alert of a rule with another name', [successor({ ...page, alertname: 'Cpu' }, 'alertname', 'host')], null],
    [
      'the most similar of several',
      [successor({ ...page, team: 'db' }, 'alertname', 'host'), successor(withTeam, 'alertname', 'host')],
      withTeam,
    ],
    ['nothing without candidates', [], null],
  ])('finds %s', (_, added, found) => {
    const successors = new Successors();
    for (const each of added) successors.add(...each);
    expect(successors.find(old)).toEqual(found);
  });

  it('compares an alert only with those of the same series', () => {
    let compared = 0;
    const successors = new Successors();
    const hosts = Array.from({ length: 200 }, (_, index) => `host${index}`);
    for (const host of hosts) {
      const counted = new Proxy({ ...page, host }, { get: (labels, name) => (compared++, Reflect.get(labels, name)) });
      successors.add(counted, ['alertname', 'host']);
    }
    compared = 0;
    for (const host of hosts) expect(successors.find({ ...old, host })?.['host']).toBe(host);
    expect(compared).toBeLessThan(200 * 5);
  });
});
