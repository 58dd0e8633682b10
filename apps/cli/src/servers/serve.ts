import { describeError } from '@tocsin/common/log/log';
import { type Console } from '../command-line/command';

export interface RunningServer {
  /** Finishes running work; throws if some of it had to be aborted. */
  stop(): Promise<void>;
  /** Called when all servers have started. */
  onAllStarted?(): void;
  /** Called before any server is stopped. */
  onStopSignal?(signal: string): void;
  /** Reloads files, and logs errors in them. */
  reload?(): Promise<{ readonly ok: boolean }>;
}

/**
 * A function that starts servers one after the other and calls `onStarted` for each. The `stopping` signal is aborted
 * at shutdown, so that a server that is still starting can give up instead of delaying the shutdown.
 */
export type StartServers = (onStarted: (server: RunningServer) => void, stopping: AbortSignal) => Promise<void>;

/** The shutdown deadline. It is below the 30 seconds after which Kubernetes and our Compose file kill a container. */
export const STOP_LIMIT_MS = 25_000;

/** Under `npm start`, Ctrl-C arrives twice, because npm forwards it. Signals this close together count as one. */
const SAME_SIGNAL_MS = 1_000;

type Signals = Pick<NodeJS.Process, 'on' | 'off'>;

/**
 * Runs servers until SIGTERM or SIGINT, then stops them in reverse order. A second signal aborts immediately, and
 * SIGHUP reloads. Returns the exit code, and rethrows errors from `start`.
 */
export async function serve(
  start: StartServers,
  console: Console,
  {
    signals = process as Signals,
    stopLimitMs = STOP_LIMIT_MS,
    isBelowNpm = process.env['npm_lifecycle_event'] === 'start',
  } = {},
): Promise<number> {
  const servers: RunningServer[] = [];
  const stopping = new AbortController();
  let mustReload = false;
  const reloadAll = (): void => {
    mustReload = true;
    for (const server of servers) reload(server, console);
  };
  signals.on('SIGHUP', reloadAll);
  const [firstSignal, secondSignal] = stopSignals(signals, isBelowNpm ? SAME_SIGNAL_MS : 0);
  const aborted = firstSignal.then((signal) => {
    for (const server of servers) server.onStopSignal?.(signal);
    stopping.abort();
    // As long as nothing is open, there is nothing to close.
    if (servers.length === 0) return 0;
    return Promise.race([secondSignal.then(() => 1), timeLimit(stopLimitMs, console)]);
  });
  const onStarted = (server: RunningServer): void => {
    servers.push(server);
    stopping.signal.throwIfAborted();
    // A SIGHUP arrived while this server was starting, possibly after it had read its files.
    if (mustReload) reload(server, console);
  };
  const stopped = start(onStarted, stopping.signal).then(
    async () => {
      for (const server of servers) server.onAllStarted?.();
      await firstSignal;
      return stopAll(servers, console);
    },
    async (error: unknown) => {
      const hasSignal = stopping.signal.aborted;
      stopping.abort();
      const code = await stopAll(servers, console);
      if (hasSignal) return code;
      throw error;
    },
  );
  const code = await Promise.race([stopped, aborted]);
  signals.off('SIGHUP', reloadAll);
  return code;
}

function reload(server: RunningServer, console: Console): void {
  server.reload?.().catch((error: unknown) => console.err(`tocsin: error: reload: ${describeError(error)}\n`));
}

async function stopAll(servers: readonly RunningServer[], console: Console): Promise<number> {
  let code = 0;
  for (const server of servers.toReversed()) {
    try {
      await server.stop();
    } catch (error) {
      console.err(`tocsin: error: ${describeError(error)}\n`);
      code = 1;
    }
  }
  return code;
}

/** Returns promises for the first stop signal, and for the next one that arrives at least `apartMs` later. */
function stopSignals(signals: Signals, apartMs: number): [Promise<string>, Promise<string>] {
  const first = Promise.withResolvers<string>();
  const second = Promise.withResolvers<string>();
  let firstAtMs: number | null = null;
  for (const signal of ['SIGTERM', 'SIGINT']) {
    signals.on(signal, () => {
      if (firstAtMs !== null && performance.now() - firstAtMs >= apartMs) second.resolve(signal);
      firstAtMs ??= performance.now();
      first.resolve(signal);
    });
  }
  return [first.promise, second.promise];
}

function timeLimit(limitMs: number, console: Console): Promise<number> {
  return new Promise((resolve) => {
    setTimeout(() => {
      console.err(`tocsin: error: shutdown did not finish within ${limitMs / 1000} s\n`);
      resolve(1);
    }, limitMs).unref();
  });
}
