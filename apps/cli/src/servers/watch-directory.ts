import { createHash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ConfigReloader } from '@tocsin/common/lifecycle/config-reloader';
import { type Clock, machineClock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import type { RunningServer, StartServers } from './serve';

const CHECK_INTERVAL_MS = 5_000;

/**
 * Returns a `StartServers` whose servers reload whenever a file directly in the directory is added, changed, or
 * removed. An empty `directory` turns this off.
 *
 * A failed reload is retried with backoff, because its cause may be elsewhere, such as a Redis outage. The directory is
 * polled, because Kubernetes updates a mounted Secret by swapping a symbolic link, which file events do not report
 * reliably.
 */
export function withWatchedDirectory(
  directory: string,
  start: StartServers,
  clock: Clock = machineClock,
): StartServers {
  if (directory === '') return start;
  return async (onStarted, stopping) => {
    // Hash the files before the servers read them, so that a change during the start causes a reload.
    let lastHash = await hashFiles(directory);
    const servers: RunningServer[] = [];
    const onServerStarted = (server: RunningServer): void => {
      servers.push(server);
      onStarted(server);
    };
    await start(onServerStarted, stopping);

    const reloads = new ConfigReloader(() => reloadAll(servers), clock);
    const reloadIfChanged = async (): Promise<void> => {
      const hash = await hashFiles(directory);
      if (hash === lastHash) return;
      lastHash = hash;
      await reloads.reloadUntilDone();
    };
    const checks = new PeriodicTask({ clock, delayMs: () => CHECK_INTERVAL_MS, round: reloadIfChanged });
    checks.start();
    onStarted({ stop: async () => void (await Promise.all([checks.stop(), reloads.stop()])) });
  };
}

async function reloadAll(servers: readonly RunningServer[]): Promise<{ readonly ok: boolean }> {
  const results = await Promise.all(servers.map(async (server) => server.reload?.()));
  return { ok: results.every((result) => result?.ok !== false) };
}

/** Hashes the names and contents of the files. Never throws: it skips subdirectories and whatever it cannot read. */
async function hashFiles(directory: string): Promise<string> {
  const hash = createHash('sha256');
  const names = await readdir(directory).catch(() => []);
  for (const name of names.sort()) {
    const content = await readFile(join(directory, name)).catch(() => null);
    if (content !== null) hash.update(`${name}\0${content.length}\0`).update(content);
  }
  return hash.digest('hex');
}
