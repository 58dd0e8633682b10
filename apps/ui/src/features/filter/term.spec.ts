import type { Alert, Group } from '@tocsin/api/live-events';
import { describe, expect, it } from 'vitest';
import { createAlertFilter, isSearch, parseTerms, toExplainLabels, formatTerm } from './term';

const nowMs = 10_000_000;
const groups = new Map<string, Group>([
  ['g', { id: 'g', route: 'r', receiver: 'team', labels: {} }],
  ['h', { id: 'h', route: 'critical', receiver: 'pager', labels: {} }],
  ['m', { id: 'm', route: 'r', receiver: 'muted', labels: {}, mutedBy: ['night'] }],
  ['a', { id: 'a', route: 'r', receiver: 'team', labels: {} }],
  ['f', { id: 'f', route: 'r', receiver: 'failing', labels: {}, failed: ['failing/webhook/0'] }],
  ['r', { id: 'r', route: 'r', receiver: 'busy', labels: {}, retrying: ['busy/webhook/0'] }],
]);
const acknowledgements = { a: { by: 'bob', at: 1 } };
const alert = (changes: Partial<Alert> = {}): Alert => ({
  fingerprint: 'f',
  labels: { alertname: 'DiskFull', 'a.b': 'x' },
  annotations: { summary: 'Disk of Node 7 is full' },
  startsAt: nowMs - 3_600_000,
  groups: ['g', 'h'],
  ...changes,
});

describe('createAlertFilter', () => {
  it.each<[string, boolean, Partial<Alert>]>([
    ['alertname="DiskFull"', true, {}],
    ['{alertname=~"Disk.*", severity!="info"}', true, {}],
    ['constructor=""', true, {}],
    ['"a.b"="y"', false, {}],
    ['node 7', true, {}],
    ['node 8', false, {}],
    ['@age>30m', true, {}],
    ['@age < 30m', false, {}],
    ['@receiver=pager', true, {}],
    ['@receiver!=pager', false, {}],
    ['@receiver!~"x.*"', true, {}],
    ['@route=critical', true, {}],
    ['@route=critical', false, { groups: ['g'] }],
    ['@route=""', true, { groups: ['gone'] }],
    ['@state=active', true, {}],
    ['@state=no-data', false, {}],
    ['@state=no-data', true, { annotations: { tocsin_no_data: 'target db is down' }, silencedBy: ['s'] }],
    ['@state=active', false, { silencedBy: ['s'] }],
    ['@state=suppressed', true, { inhibitedBy: 'g' }],
    ['@state!=silenced', false, { silencedBy: ['s'] }],
    ['@state=muted', true, { groups: ['m'] }],
    ['@state=active', false, { groups: ['a'], acknowledgements }],
    ['@state=acknowledged', true, { groups: ['a'], acknowledgements }],
    ['@state=suppressed', false, { groups: ['a'], acknowledgements }],
    ['@acknowledged', true, { groups: ['a'], acknowledgements }],
    ['@acknowledged=bob', true, { groups: ['a'], acknowledgements }],
    // Others are still notified of it.
    ['@acknowledged', false, { groups: ['a', 'g'], acknowledgements }],
    ['@state=active', true, { groups: ['a', 'g'], acknowledgements }],
    ['@acknowledged', true, { groups: ['a', 'm'], acknowledgements }],
    // It fired after the others of its group were acknowledged.
    ['@acknowledged', false, { groups: ['a'] }],
    ['@acknowledged=""', true, { groups: ['a'] }],
    ['@notification=failed', true, { groups: ['g', 'f'] }],
    ['@notification=failed', true, { groups: ['r'] }],
    ['@notification=failed', false, {}],
    ['@notification=undelivered', true, { groups: ['f'], undelivered: true }],
    ['@silenced_by=s', true, { silencedBy: ['r', 's'] }],
    ['@silenced_by=""', true, {}],
  ])('%s: %s', (text, passes, changes) => {
    const parsed = parseTerms(text);
    if (!parsed.ok) throw new Error(parsed.error);
    expect(createAlertFilter(parsed.terms, groups, nowMs)(alert(changes))).toBe(passes);
  });
});

describe('parseTerms', () => {
  it.each([
    ['a="b",c=~"d|e"', ['a="b"', 'c=~"d|e"']],
    ['team=storage severity=critical', ['team="storage"', 'severity="critical"']],
    ['{a="b c=d"  "e.f"!~"g" h = i}', ['a="b c=d"', 'e.f!~"g"', 'h="i"']],
    ['a=b c', ['a="b c"']],
    ['@state=~"silenced|muted"', ['@state=~"silenced|muted"']],
    ['@notification=""', ['@notification=""']],
    ['@age>2h', ['@age>2h']],
    ['@acknowledged', ['@acknowledged']],
    ['  some words ', ['some words']],
    ['', []],
  ])('parses "%s"', (text, terms) => {
    const parsed = parseTerms(text);
    expect(parsed.ok && parsed.terms.map(formatTerm)).toEqual(terms);
  });

  it.each([
    ['a=~"("', /missing closing/],
    ['@age>x', /duration/],
    ['severity~"crit.*"', /matcher/],
    ['severity == "critical"', /^expected = instead of ==/],
    ['{severity}', /matcher/],
    ['@sate', /^unknown field @sate;/],
    ['@state', /^@state cannot be ""/],
    [
      '@state=firing',
      /^@state cannot be "firing"; available: active, acknowledged, suppressed, silenced, inhibited, muted, no-data$/,
    ],
    ['@state!=firing', /^@state cannot be "firing"/],
    ['@notification=~"sent"', /^@notification cannot be "sent"; available: failed, undelivered$/],
    ['@sate=active', /^unknown field @sate; available: @state/],
  ])('rejects "%s"', (text, error) =>
    expect(parseTerms(text)).toEqual({ ok: false, error: expect.stringMatching(error) as string }),
  );
});

const termsOf = (texts: readonly string[]) =>
  texts.flatMap((text) => {
    const parsed = parseTerms(text);
    return parsed.ok ? parsed.terms : [];
  });

describe('toExplainLabels', () => {
  it.each([
    [['{alertname="Gone",node="a"}'], { alertname: 'Gone', node: 'a' }, false],
    [['Gone'], { alertname: 'Gone' }, true],
    [['Gone', 'node=a'], { alertname: 'Gone', node: 'a' }, true],
    [['disk', 'alertname=Full'], { alertname: 'Full' }, true],
    [['node=~"a|b"', '@state=active', '@age>1h'], {}, true],
  ])('reads %j as %j', (texts, labels, search) => {
    expect(toExplainLabels(termsOf(texts))).toEqual(labels);
    expect(isSearch(termsOf(texts))).toBe(search);
  });
});
