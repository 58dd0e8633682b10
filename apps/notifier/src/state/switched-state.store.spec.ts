import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { CONTRACT_TABLES, describeSharedTables } from '../shared-rows/row-store.contract';
import { createSwitchedState } from './switched-state.store';
import { diskPorts } from './testing/disk-ports';
import { TestNotifier } from './testing/test-notifier';

describeSharedTables('while a notifier works alone', async () => {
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
