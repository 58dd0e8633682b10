import { describe, expect, it } from 'vitest';
import { GroupIndex } from '../../dispatch/groups';
import { buildRouteTree } from '../../routing/route';
import { aNotifierConfig, aRoute } from '../../app/testing/a-config';
import { knownGroups } from './state-ports';

const HOUR_MS = 3_600_000;

describe('knownGroups', () => {
  it.each([
    ['twice the longest `repeat_interval`', 4 * HOUR_MS, 8 * HOUR_MS],
    ['the retention, if that is shorter', 365 * 24 * HOUR_MS, 120 * HOUR_MS],
  ])('keeps the notifications of ended groups for %s', (_, repeatIntervalMs, keptMs) => {
    const children = [aRoute({ repeatIntervalMs })];
    const routes = buildRouteTree(aRoute({ repeatIntervalMs: HOUR_MS, children }));
    const active = { config: aNotifierConfig({ routes }), groups: new GroupIndex(routes) };
    expect(knownGroups(active, 120 * HOUR_MS).recordsKeptMs).toBe(keptMs);
  });
});
