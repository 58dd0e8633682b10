import { describe, expect, it, onTestFinished } from 'vitest';
import { OpenWindows } from './live.store';

describe('OpenWindows', () => {
  it('lets the three latest windows stream, even when one is closed or shown again', async () => {
    const windows: OpenWindows[] = [];
    const streaming = () => windows.map((one) => one.mayStream());
    while (windows.length < 5) {
      const channel = new BroadcastChannel('windows of this test');
      onTestFinished(() => channel.close());
      windows.push(new OpenWindows(channel));
      windows.at(-1)!.announce(true);
    }
    await expect.poll(() => streaming()).toEqual([false, false, true, true, true]);

    windows.pop()!.announce(false);
    await expect.poll(() => streaming()).toEqual([false, true, true, true]);

    windows[0]!.announce(true);
    await expect.poll(() => streaming()).toEqual([true, false, true, true]);
  });
});
