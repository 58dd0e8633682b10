import { afterEach, describe, expect, it, vi } from 'vitest';
import { OpenWindows } from './live.store';

let windows: OpenWindows[] = [];

afterEach(() => {
  for (const one of windows) one.close();
  windows = [];
  vi.useRealTimers();
});

describe('OpenWindows', () => {
  it('lets three windows stream, and another one when one of them is closed', async () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    windows = [5, 1, 4, 2, 3].map((id) => new OpenWindows(id));
    const streaming = () => windows.map((one) => one.mayStream());
    for (const one of windows) one.announce();
    await vi.waitFor(() => expect(streaming()).toEqual([false, true, false, true, true]));

    windows.splice(1, 1)[0]?.close();
    vi.setSystemTime(Date.now() + 41_000);
    for (const one of windows) one.announce();
    await vi.waitFor(() => expect(streaming()).toEqual([false, true, true, true]));
  });
});
