import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { describe, expect, it } from 'vitest';
import {
  type ActionLink,
  findWithMoreLabels,
  isCoveredByLink,
  LINK_LIFETIME_MS,
  readLink,
  hashReceiverName,
  signLink,
  buildSilenceMatchers,
} from './action-links';

const NOW_MS = Date.UTC(2026, 0, 5);
const LINK: ActionLink = {
  action: 'silence',
  groupId: '0123456789abcdef01234567',
  receiver: hashReceiverName('alice'),
  endsAtMs: NOW_MS + 60_000,
  alerts: { id: '00112233445566ff', startedByMs: NOW_MS + 1 },
};

describe('signLink', () => {
  it('gives a token that fits into the data of a Telegram button', () => {
    expect(signLink(LINK, 'key')).toMatch(/^[\w-]{63}$/);
  });

  it('gives a token that contains the link', () => {
    expect(readLink(signLink(LINK, 'key'), 'key', NOW_MS)).toEqual({ ok: true, link: LINK });
  });
});

describe('readLink', () => {
  const token = signLink(LINK, 'key');
  const changed = (at: number): string => {
    const bytes = Buffer.from(token, 'base64url');
    bytes[at] = bytes[at]! ^ 1;
    return bytes.toString('base64url');
  };

  it.each([
    ['a link of another key', signLink(LINK, 'other key')],
    ['no link', 'x'],
    ['an empty one', ''],
    ['a link that was cut', token.slice(0, 30)],
    ['a link without its alerts', token.slice(0, 28) + token.slice(-16)],
    ['a longer one', `${token}AAAA`],
    ...Array.from({ length: 47 }, (_, at): [string, string] => [`a change of byte ${at}`, changed(at)]),
  ])('rejects %s', (_, text) => {
    expect(readLink(text, 'key', NOW_MS)).toEqual({ ok: false, reason: 'invalid' });
  });

  it('rejects a link once it has expired', () => {
    expect(readLink(token, 'key', LINK.endsAtMs - 1).ok).toBe(true);
    expect(readLink(token, 'key', LINK.endsAtMs)).toEqual({ ok: false, reason: 'expired' });
  });
});

describe('isCoveredByLink', () => {
  const endsAtMs = NOW_MS + LINK_LIFETIME_MS;
  const isCovered = (alerts: ActionLink['alerts'], fingerprint: string, startsMs: number, lastDecidedMs: number) => {
    const alert = { fingerprint, startsAtMs: NOW_MS + startsMs };
    return isCoveredByLink({ ...LINK, endsAtMs, alerts }, new Set(['own']), alert, NOW_MS + lastDecidedMs);
  };

  it.each([
    ['an alert of its notification', 'own', -5, 0, true],
    ['that alert after later notifications', 'own', -5, 900, true],
    ['that alert if it flapped without a notification', 'own', 500, 0, true],
    ['that alert if it fired again and was notified again', 'own', 500, 900, false],
    ['a later alert', 'other', 500, 900, false],
    ['an older alert that was silenced at the time', 'other', -900, 900, false],
  ])('for %s', (_, fingerprint, startsMs, lastDecidedMs, expected) => {
    expect(isCovered({ id: '', startedByMs: NOW_MS }, fingerprint, startsMs, lastDecidedMs)).toBe(expected);
  });
});

describe('findWithMoreLabels', () => {
  it('finds the alerts that a silence for another alert would match', () => {
    const own = { labels: { alertname: 'Down', host: 'a' } };
    const wider = { labels: { ...own.labels, team: 'db' } };
    const elsewhere = { labels: { ...wider.labels, host: 'b' } };
    expect(findWithMoreLabels([own], [own, wider, elsewhere])).toEqual([wider]);
  });
});

type Labels = Record<string, string>;

const shown = (alerts: readonly Labels[], others: readonly Labels[] = []): string[] => {
  const labelled = alerts.map((labels) => ({ labels }));
  return buildSilenceMatchers(labelled, [...labelled, ...others.map((labels) => ({ labels }))]).map(formatMatchers);
};

describe('buildSilenceMatchers', () => {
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

  it('match no other combination even if many alerts have nothing in common', () => {
    const alerts = (count: number) => Array.from({ length: count }, (_, at) => ({ pod: `p${at}`, node: `n${at}` }));
    expect(shown(alerts(21))).toHaveLength(21);
  });

  it('needs only the labels that each alert has, even if all have different ones', () => {
    let reads = 0;
    const alerts = Array.from({ length: 200 }, (_, at) => {
      const labels: Labels = { alertname: 'Down', [`pod${at}`]: 'x' };
      const get = (_: Labels, name: string) => (reads++, labels[name]);
      return { labels: new Proxy(labels, { get }) };
    });
    expect(buildSilenceMatchers(alerts, alerts)[0]).toHaveLength(201);
    expect(reads).toBeLessThan(20 * alerts.length);
  });
});
