import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { StateSwitch } from './state-switch.store';
import { diskPorts } from '../testing/disk-ports';

describe('StateSwitch', () => {
  it('repeats durable work if the state was switched before the response came', async () => {
    const clock = new FakeClock();
    const [before, after] = [diskPorts(clock), diskPorts(clock)];
    const state = new StateSwitch(before, clock);
    state.resume();
    let answer = (): void => undefined;
    const calls: unknown[] = [];
    const result = state.runDurably(async (ports) => {
      calls.push(ports);
      if (ports === before) await new Promise<void>((resolve) => (answer = resolve));
      return calls.length;
    });
    state.switchTo(after);
    answer();
    expect(await result).toBe(2);
    expect(calls[1]).toBe(after);
  });
});
