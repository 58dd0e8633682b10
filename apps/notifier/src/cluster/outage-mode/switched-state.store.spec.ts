import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { expect, it } from 'vitest';
import { CONTRACT_TABLES, describeSharedTables } from '../../storage/shared-rows/row-store.contract';
import { createSwitchedState } from './switched-state.store';
import { diskPorts } from '../testing/disk-ports';
import { TestNotifier } from '../testing/test-notifier';

describeSharedTables('while a notifier is in outage mode', async () => {
  const clock = new FakeClock();
  const { shared, ports, stateSwitch } = createSwitchedState(diskPorts(clock, CONTRACT_TABLES), clock);
  const local = await new TestNotifier(shared, clock).openLocalState();
  stateSwitch.switchTo(local.ports);
  stateSwitch.resume();
  return {
    a: ports.rows,
    b: ports.rows,
    synced: async () => {},
    // There is no other process: everything is in memory.
    reopen: async () => ports.rows,
    damage: async () => {},
    close: async () => {},
  };
});

it('tells a runner when a pause of claims ends', async () => {
  const clock = new FakeClock();
  const { ports, stateSwitch } = createSwitchedState(diskPorts(clock), clock);
  const claim = () => ports.flushQueue.claim([{ partition: 'p', max: 1 }], 10_000);
  const endMs = clock.nowMs() + 1_234;
  stateSwitch.resume();
  await ports.flushQueue.arm([{ partition: 'p', id: 'group', dueMs: clock.nowMs(), mode: 'keep' }]);
  stateSwitch.pauseClaims(endMs);
  expect(await claim()).toEqual({ claims: [], nextDueMs: endMs });

  await clock.advance(1_234);
  expect((await claim()).claims).toHaveLength(1);

  // A time in the past would make the runner spin while the state is merged.
  stateSwitch.pause();
  expect(await claim()).toEqual({ claims: [], nextDueMs: null });
});
