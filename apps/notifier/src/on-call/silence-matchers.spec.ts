import { matchersText } from '@tocsin/labels/matchers/matcher';
import { describe, expect, it } from 'vitest';
import { silenceMatchers } from './silence-matchers';

type Labels = Record<string, string>;

const shown = (alerts: readonly Labels[], others: readonly Labels[] = []): string[] => {
  const labelled = alerts.map((labels) => ({ labels }));
  return silenceMatchers(labelled, [...labelled, ...others.map((labels) => ({ labels }))]).map(matchersText);
};

describe('silenceMatchers', () => {
  it('names all labels of a single alert', () => {
    expect(shown([{ alertname: 'DiskFull', instance: 'db1' }])).toEqual(['{alertname="DiskFull",instance="db1"}']);
  });

  it('lists the values of the label that differs, as texts', () => {
    const alerts = ['db.1', 'db2', 'a|b'].map((instance) => ({ alertname: 'DiskFull', instance }));
    expect(shown(alerts)).toEqual(['{alertname="DiskFull",instance=~"a\\\\|b|db\\\\.1|db2"}']);
  });

  it('matches no other combination of the values', () => {
    const alerts = [
      { instance: 'db1', disk: 'sda' },
      { instance: 'db1', disk: 'sdb' },
      { instance: 'db1', disk: 'sdc' },
      { instance: 'db2', disk: 'sda' },
    ];
    expect(shown(alerts)).toEqual(['{disk=~"sda|sdb|sdc",instance="db1"}', '{disk="sda",instance="db2"}']);
  });

  it('does not match other alerts of the group that have further labels', () => {
    expect(shown([{ alertname: 'Down' }], [{ alertname: 'Down', job: 'db' }])).toEqual(['{alertname="Down",job=""}']);
    expect(shown([{ alertname: 'Down' }, { alertname: 'Down', job: 'db' }])).toEqual(['{alertname="Down",job=~"|db"}']);
  });

  it('are those of one silence if many alerts have nothing in common', () => {
    const alerts = (count: number) => Array.from({ length: count }, (_, at) => ({ pod: `p${at}`, node: `n${at}` }));
    expect(shown(alerts(20))).toHaveLength(20);
    expect(shown(alerts(21))).toHaveLength(1);
  });

  it('needs only the labels that each alert has, even if all have different ones', () => {
    let reads = 0;
    const alerts = Array.from({ length: 200 }, (_, at) => {
      const labels: Labels = { alertname: 'Down', [`pod${at}`]: 'x' };
      const get = (_: Labels, name: string) => (reads++, labels[name]);
      return { labels: new Proxy(labels, { get }) };
    });
    expect(silenceMatchers(alerts, alerts)[0]).toHaveLength(201);
    expect(reads).toBeLessThan(20 * alerts.length);
  });
});
