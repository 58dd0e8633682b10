import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { NO_ACKNOWLEDGEMENTS } from '../../on-call/testing/an-acknowledgement';
import { buildRouteTree } from '../../routing/route';
import { aNotifierConfig, aRoute } from '../../testing/a-config';
import { NO_SUPPRESSION } from '../../testing/no-suppression';
import { getConfiguredRouteLabels } from '../groups';
import { FlushGroupService } from './flush-group.service';

describe('FlushGroupService', () => {
  it('looks up silences after it has loaded the state, not before', async () => {
    const clock = new FakeClock();
    const startMs = clock.nowMs();
    const lookupsMs: number[] = [];
    const wait = (ms: number) => new Promise<void>((resolve) => clock.setTimer(ms, resolve));
    const flusher = new FlushGroupService({
      clock,
      active: { config: aNotifierConfig({ routes: buildRouteTree(aRoute()) }) } as never,
      alertStore: { reached: () => wait(300).then(() => true) } as never,
      records: {
        load: () => wait(200).then(() => ({ position: 1, records: new Map() })),
        write: async () => [],
      } as never,
      flushQueue: { complete: async () => [] } as never,
      acknowledgements: NO_ACKNOWLEDGEMENTS,
      earlyFlushes: { remember: () => undefined },
      routeLabelsOf: getConfiguredRouteLabels,
      heldBackUntilMs: () => -Infinity,
      suppression: { at: (nowMs) => (lookupsMs.push(nowMs - startMs), NO_SUPPRESSION) },
      reportedEnds: {} as never,
      report: { started: () => undefined, flushed: () => undefined },
    });
    const flushed = flusher.flush([]);
    await clock.advance(500);
    await flushed;
    expect(lookupsMs).toEqual([500]);
  });
});
