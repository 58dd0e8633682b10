import { EventEmitter } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { serve, type StartServers } from './serve';

type Stops = Record<string, () => Promise<void>>;

/** Starts `servers`, then waits for `startRest`. `log`: calls to the servers and what is printed. */
function serving(servers: Stops, { startRest = atOnce as StartServers, stopLimitMs = 5_000, isBelowNpm = false } = {}) {
  const signals = new EventEmitter() as EventEmitter & Pick<NodeJS.Process, 'on' | 'off'>;
  const log: string[] = [];
  const start: StartServers = async (onStarted, stopping) => {
    for (const [name, stop] of Object.entries(servers)) {
      onStarted({
        stop: () => {
          log.push(name);
          return stop();
        },
        onStopSignal: (signal) => void log.push(`${name} ${signal}`),
        reload: async () => {
          log.push(`reload ${name}`);
          return { ok: true };
        },
      });
    }
    await startRest(onStarted, stopping);
  };
  const exitCode = serve(
    start,
    { out: () => {}, err: (text) => void log.push(text) },
    { signals, stopLimitMs, isBelowNpm },
  );
  return { signals, log, exitCode };
}

const atOnce = async () => {};
const never = () => new Promise<void>(() => {});
const untilAborted = (signal: AbortSignal) =>
  new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));

describe('serve', () => {
  it.each(['SIGTERM', 'SIGINT'])('stops the servers on %s, the last one first', async (signal) => {
    const { signals, log, exitCode } = serving({ first: atOnce, second: atOnce });
    expect(log).toEqual([]);
    signals.emit(signal);
    expect(await exitCode).toBe(0);
    expect(log).toEqual([`first ${signal}`, `second ${signal}`, 'second', 'first']);
  });

  it('reloads on SIGHUP and keeps running', async () => {
    const { signals, log, exitCode } = serving({ one: atOnce });
    signals.emit('SIGHUP');
    signals.emit('SIGHUP');
    expect(log).toEqual(['reload one', 'reload one']);
    signals.emit('SIGTERM');
    expect(await exitCode).toBe(0);
  });

  it('reloads a server that was still starting on SIGHUP, because it may have read its files before', async () => {
    let completeStart = () => {};
    const startRest: StartServers = async (onStarted) => {
      await new Promise<void>((resolve) => (completeStart = resolve));
      const reload = async () => {
        log.push('reload late');
        return { ok: true };
      };
      onStarted({ stop: atOnce, reload });
    };
    const { signals, log, exitCode } = serving({ one: atOnce }, { startRest });
    signals.emit('SIGHUP');
    expect(log).toEqual(['reload one']);
    completeStart();
    await expect.poll(() => log).toEqual(['reload one', 'reload late']);
    signals.emit('SIGTERM');
    expect(await exitCode).toBe(0);
  });

  it('stops the others if one fails to stop, and returns 1', async () => {
    const { signals, log, exitCode } = serving({ first: atOnce, second: () => Promise.reject(new Error('stuck')) });
    signals.emit('SIGTERM');
    expect(await exitCode).toBe(1);
    expect(log.slice(2)).toEqual(['second', 'tocsin: error: stuck\n', 'first']);
  });

  it('returns immediately on a second signal', async () => {
    const { signals, exitCode } = serving({ one: never });
    signals.emit('SIGINT');
    await Promise.resolve();
    signals.emit('SIGINT');
    expect(await exitCode).toBe(1);
  });

  it.each([
    ['ignores the copy of a signal that npm passes on', 20, 0],
    ['returns at once on a later signal below npm', 1_000, 1],
  ])('%s', async (_, laterMs, code) => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(0);
    onTestFinished(() => now.mockRestore());
    const { signals, exitCode } = serving({ one: () => new Promise(setImmediate) }, { isBelowNpm: true });
    signals.emit('SIGINT');
    await Promise.resolve();
    now.mockReturnValue(laterMs);
    signals.emit('SIGINT');
    expect(await exitCode).toBe(code);
  });

  it('stops waiting at its time limit', async () => {
    const { signals, log, exitCode } = serving({ one: never }, { stopLimitMs: 1 });
    signals.emit('SIGTERM');
    expect(await exitCode).toBe(1);
    expect(log.at(-1)).toContain('shutdown did not finish within');
  });

  it('completes a running start before it stops, and starts nothing more', async () => {
    let completeStart = () => {};
    const startRest: StartServers = async (onStarted) => {
      await new Promise<void>((resolve) => (completeStart = resolve));
      onStarted({ stop: async () => void log.push('late') });
      log.push('next start');
    };
    const { signals, log, exitCode } = serving({ one: atOnce }, { startRest });
    signals.emit('SIGTERM');
    await Promise.resolve();
    expect(log).toEqual(['one SIGTERM']);
    completeStart();
    expect(await exitCode).toBe(0);
    expect(log).toEqual(['one SIGTERM', 'late', 'one']);
  });

  it('ends a slow start on SIGTERM', async () => {
    const { signals, log, exitCode } = serving({ one: atOnce }, { startRest: (_, stopping) => untilAborted(stopping) });
    signals.emit('SIGTERM');
    expect(await exitCode).toBe(0);
    expect(log).toEqual(['one SIGTERM', 'one']);
  });

  it('ends a slow start if another one fails', async () => {
    const startRest: StartServers = async (onStarted, stopping) => {
      const slow = untilAborted(stopping);
      onStarted({ stop: () => slow });
      throw new Error('port taken');
    };
    await expect(serving({}, { startRest }).exitCode).rejects.toThrow('port taken');
  });

  it('stops waiting for a hanging start at its time limit', async () => {
    const { signals, exitCode } = serving({ one: atOnce }, { startRest: never, stopLimitMs: 1 });
    signals.emit('SIGINT');
    expect(await exitCode).toBe(1);
  });

  it('returns immediately if no server has started yet', async () => {
    const { signals, exitCode } = serving({}, { startRest: never, stopLimitMs: 60_000 });
    signals.emit('SIGTERM');
    expect(await exitCode).toBe(0);
  });

  it('stops running servers if the start fails', async () => {
    const { log, exitCode } = serving({ one: atOnce }, { startRest: () => Promise.reject(new Error('port taken')) });
    await expect(exitCode).rejects.toThrow('port taken');
    expect(log).toEqual(['one']);
  });
});
