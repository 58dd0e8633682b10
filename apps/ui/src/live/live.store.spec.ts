import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { LiveStore } from './live.store';

let connections: ReadableStreamDefaultController<Uint8Array>[];
let visibilityChanged: () => void;
let page: { hidden: boolean; addEventListener: (name: string, listener: () => void) => void };
/** Responds to a request for events. The signal ends the response, too. */
let connect: (signal: AbortSignal) => Promise<Response>;

beforeEach(() => {
  connections = [];
  page = { hidden: false, addEventListener: (_, listener) => void (visibilityChanged = listener) };
  connect = async (signal) => {
    const start = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
      connections.push(controller);
      signal.addEventListener('abort', () => controller.error(signal.reason));
    };
    return new Response(new ReadableStream({ start }));
  };
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout'] });
  vi.stubGlobal('document', page);
  vi.stubGlobal('addEventListener', () => undefined);
  vi.stubGlobal('fetch', (_: URL, { signal }: { signal: AbortSignal }) => connect(signal));
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

function startStore(): LiveStore {
  const store = new LiveStore(new URL('http://notifier/events'));
  store.start();
  return store;
}

/** Sends text over the newest connection. */
async function send(text: string): Promise<void> {
  connections.at(-1)?.enqueue(new TextEncoder().encode(text));
  await new Promise((done) => setImmediate(done));
}

const hello = (resumed: boolean): string =>
  `event: hello\ndata: ${JSON.stringify({ resumed, now: new Date().toISOString(), alerts: 0 })}\n\n`;
const changes = (fingerprint: string): string =>
  `event: changes\ndata: {"alerts":[{"fingerprint":"${fingerprint}"}]}\n\n`;
const ready = 'id: x-1\nevent: ready\ndata: {}\n\n';

describe('LiveStore', () => {
  it('receives all changes before it disconnects again while the tab is hidden', async () => {
    const store = startStore();
    await send(hello(false) + ready);
    expect(store.get().connection.phase).toBe('live');

    page.hidden = true;
    visibilityChanged();
    for (let seconds = 0; seconds < 60; seconds += 20) {
      await vi.advanceTimersByTimeAsync(20_001);
      await send(': keep-alive\n\n');
    }
    await vi.advanceTimersByTimeAsync(60_000);
    expect(connections).toHaveLength(2);
    await send(hello(true));
    await send(changes('a') + ready);
    expect(store.get().alerts).toHaveLength(1);
  });

  it('shows a large change when its last part has arrived', async () => {
    const store = startStore();
    await send(hello(false) + ready);
    const before = store.get();
    await send(changes('a') + changes('b'));
    expect(store.get()).toBe(before);
    await send(changes('c') + ready);
    expect(store.get().alerts).toHaveLength(3);
    expect(store.get().groups).toBe(before.groups);
  });

  it('closes the connection of a tab that was opened in the background', async () => {
    page.hidden = true;
    startStore();
    await send(hello(false) + ready);
    for (let seconds = 0; seconds < 72; seconds += 24) {
      await vi.advanceTimersByTimeAsync(24_000);
      await send(': keep-alive\n\n');
    }
    expect(() => connections[0]?.enqueue(new Uint8Array(1))).toThrow();
  });

  it('knows that it has not loaded any alerts if the notifier never responds', async () => {
    connect = async () => new Response('too many clients', { status: 503 });
    const store = startStore();
    await vi.advanceTimersByTimeAsync(5_000);
    const reason = expect.stringContaining('too many clients');
    expect(store.get()).toMatchObject({ isLoaded: false, connection: { phase: 'disconnected', reason } });
  });

  it('says since when its data is old, soon after a hidden tab is shown again', async () => {
    const store = startStore();
    await send(hello(false) + ready);
    page.hidden = true;
    visibilityChanged();
    let receivedAtMs = 0;
    for (let seconds = 0; seconds < 72; seconds += 24) {
      await vi.advanceTimersByTimeAsync(24_000);
      receivedAtMs = Date.now();
      await send(': keep-alive\n\n');
    }
    connect = (signal) =>
      new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)));
    await vi.advanceTimersByTimeAsync(3_600_000);
    page.hidden = false;
    visibilityChanged();
    await vi.advanceTimersByTimeAsync(0);
    expect(store.get().connection).toEqual({ phase: 'updating', sinceMs: receivedAtMs });
    await vi.advanceTimersByTimeAsync(25_000);
    expect(store.get().connection).toMatchObject({ phase: 'disconnected', sinceMs: receivedAtMs });
  });

  it('is disconnected as soon as the notifier has sent nothing for 25 s', async () => {
    const store = startStore();
    await send(hello(false) + ready);
    const sinceMs = Date.now();
    await vi.advanceTimersByTimeAsync(24_000);
    expect(store.get().connection.phase).toBe('live');
    await vi.advanceTimersByTimeAsync(1_000);
    expect(store.get().connection).toEqual({ phase: 'disconnected', sinceMs, reason: 'no data received' });
  });

  it('is disconnected when a request gets no response, unless other data has arrived since', async () => {
    const store = startStore();
    await send(hello(false) + ready);
    await vi.advanceTimersByTimeAsync(1);
    const sentAtMs = Date.now();
    await vi.advanceTimersByTimeAsync(20_000);
    store.handleRequestTimeout(sentAtMs - 10);
    await vi.advanceTimersByTimeAsync(0);
    expect(store.get().connection.phase).toBe('live');
    store.handleRequestTimeout(sentAtMs);
    await vi.advanceTimersByTimeAsync(0);
    expect(store.get().connection.phase).toBe('disconnected');
  });

  it('is loading, not disconnected, while the first alerts arrive after failures', async () => {
    const store = startStore();
    for (let failures = 0; failures < 2; failures++) {
      connections.at(-1)?.error(new TypeError('network error'));
      await vi.advanceTimersByTimeAsync(2_000);
    }
    expect(store.get().connection.phase).toBe('disconnected');
    await send(hello(false));
    await send(changes('a'));
    expect(store.get().connection).toMatchObject({ phase: 'loading', received: 1 });
  });

  it('waits longer for the first data after each failure', async () => {
    startStore();
    await vi.advanceTimersByTimeAsync(10_500);
    expect(connections).toHaveLength(2);
    await vi.advanceTimersByTimeAsync(15_000);
    expect(connections).toHaveLength(2);
    await vi.advanceTimersByTimeAsync(7_000);
    expect(connections).toHaveLength(3);
  });

  it('is not live before the changes of the last hours have arrived', async () => {
    const store = startStore();
    await send(hello(false) + ready);
    const sinceMs = Date.now();
    page.hidden = true;
    visibilityChanged();
    connect = () => Promise.reject(new TypeError('suspended'));
    connections[0]?.error(new TypeError('suspended'));
    await vi.advanceTimersByTimeAsync(3_600_000);
    connect = async () => new Response(new ReadableStream({ start: (stream) => void connections.push(stream) }));
    page.hidden = false;
    visibilityChanged();
    await vi.advanceTimersByTimeAsync(0);
    await send(hello(false));
    await send(changes('a'));
    expect(store.get().connection).toEqual({ phase: 'updating', sinceMs });
    await send(ready);
    expect(store.get().connection).toEqual({ phase: 'live' });
  });

  it('fetches changes every 5 s, and stays live, while other windows have the streams', async () => {
    const store = new LiveStore(new URL('http://notifier/events'), {
      announce: () => undefined,
      onLater: () => undefined,
      mayStream: () => false,
    });
    store.start();
    await send(hello(false));
    expect(() => connections[0]?.enqueue(new Uint8Array(0))).not.toThrow();
    await send(ready);
    expect(() => connections[0]?.enqueue(new Uint8Array(1))).toThrow();
    await vi.advanceTimersByTimeAsync(5_000);
    expect(connections).toHaveLength(2);
    await send(hello(true) + ready);
    expect(store.get().connection).toEqual({ phase: 'live' });
  });

  it('says that the login has expired', async () => {
    connect = async () => new Response('<html>Sign in</html>', { status: 401 });
    const store = startStore();
    await vi.advanceTimersByTimeAsync(5_000);
    expect(store.get().connection).toMatchObject({ reason: 'You are signed out. Reload the page to sign in.' });
  });
});
