// cspell:ignore critcal severty
import { describe, expect, it } from 'vitest';
import { createMatcher, type Matcher, type MatchOp } from './matcher';
import { findMissedExclusion, findNearMiss } from './near-miss';

function matcher(name: string, op: MatchOp, value: string): Matcher {
  const created = createMatcher(name, op, value);
  if (!created.ok) throw new Error(created.error);
  return created.matcher;
}

describe('findNearMiss', () => {
  it.each<[MatchOp, string, string, string | null]>([
    ['=', 'critical', 'Critical', 'case'],
    ['=', 'critical ', 'critical', 'spaces'],
    ['=', "'critical'", 'critical', 'quotes'],
    ['=', 'db1', 'db1:9100', 'port'],
    ['=', 'db1:9187', 'db1:9100', 'port'],
    ['=', '10.0.0.1:9100', '10.0.0.1', 'port'],
    ['=', 'db1', 'db1.example.com:9100', 'address'],
    ['=', 'example.com', 'https://example.com/health', 'address'],
    ['=', 'prod', 'production', 'abbreviation'],
    ['=', 'critcal', 'critical', 'typo'],
    ['=', 'DiskFul', 'DiskFull', 'typo'],
    ['=', 'wbe', 'web', 'typo'],
    ['=', 'node_exporter', 'node-exporter', 'typo'],
    ['=', 'critical|page', 'page', 'regex in ='],
    ['=', 'db.*', 'db1', 'regex in ='],
    ['=', 'db*', 'db1', 'wildcard'],
    ['=~', 'db*', 'db1:9100', 'wildcard'],
    ['=~', 'critical, page', 'page', 'comma'],
    ['=~', 'critical | page', 'page', 'spaces'],
    ['=~', 'critical|page', 'Critical', 'case'],
    ['=~', 'db[0-9]', 'DB1', 'case'],
    ['=~', 'db[0-9]', 'db1:9100', 'port'],
    ['=~', 'db', 'db-primary', 'partial match'],
    ['=~', '^Disk', 'DiskFull', 'partial match'],
    ['=', 'db2', 'db1', null],
    ['=', 'db1', 'db10', null],
    ['=', 'db2:9100', 'db1:9100', null],
    ['=', 'team-a', 'team-b', null],
    ['=', 'eu-west', 'eu-east', null],
    ['=', '10.0.1.12', '10.0.11.2', null],
    ['=', '10', '10.0.0.1', null],
    ['=', 'db1.eu.example.com', 'db1.us.example.com', null],
    ['=', 'https://example.com/a', 'https://example.com/b', null],
    ['=', 'DiskFull', 'DiskFullSoon', null],
    ['=', 'critical', 'warning', null],
    ['=', 'api', 'app', null],
    ['=~', 'db1|db2', 'db10', null],
    ['=~', 'db*', 'node1', null],
    ['=~', 'web.*', 'db1', null],
    ['!=', 'db1', 'db1', null],
  ])('for %s"%s" and the value "%s" finds %s', (op, wanted, value, difference) => {
    expect(findNearMiss([matcher('a', op, wanted)], { labels: { a: value } })?.difference ?? null).toBe(difference);
  });

  const critical = matcher('severity', '=', 'critical');

  it('finds the value under another label name, or in an annotation', () => {
    expect(findNearMiss([critical], { labels: { severty: 'critical' } })).toMatchObject({
      name: 'severty',
      difference: 'label name',
    });
    expect(findNearMiss([critical], { labels: {}, annotations: { severity: 'critical' } })).toMatchObject({
      difference: 'annotation',
    });
    expect(findNearMiss([critical], { labels: { team: 'db' } })).toBeNull();
  });

  it('finds matchers that require several values of one label', () => {
    const matchers = ['db1', 'db2', 'db3'].map((value) => matcher('instance', '=', value));
    expect(findNearMiss(matchers, { labels: { instance: 'db2' } })?.difference).toBe('same label twice');
    expect(findNearMiss(matchers, { labels: { instance: 'db4' } })).toBeNull();
  });

  it('finds nothing if another matcher fails too, or if all match', () => {
    const matchers = [critical, matcher('team', '=', 'db')];
    expect(findNearMiss(matchers, { labels: { severity: 'Critical', team: 'db' } })?.matcher).toBe(critical);
    expect(findNearMiss(matchers, { labels: { severity: 'Critical', team: 'web' } })).toBeNull();
    expect(findNearMiss(matchers, { labels: { severity: 'critical', team: 'db' } })).toBeNull();
  });
});

describe('findMissedExclusion', () => {
  it.each<[MatchOp, string, string, string | null]>([
    ['!=', 'prod', 'production', 'abbreviation'],
    ['!~', 'dev|test', 'Test', 'case'],
    ['!=', 'prod', 'dev', null],
    ['=', 'prod', 'prod', null],
  ])('for %s"%s" and the value "%s" finds %s', (op, excluded, value, difference) => {
    const found = findMissedExclusion([matcher('env', op, excluded)], { labels: { env: value } });
    expect(found?.difference ?? null).toBe(difference);
  });
});
