import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { RunningServer, StartServers } from './serve';
import { withWatchedDirectory } from './watch-directory';

/** Starts a server whose first `failures` reloads fail. The file `a.yml` changes while the server starts. */
async function startWatched(failures: number) {
  const directory = mkdtempSync(join(tmpdir(), 'tocsin-watch-'));
  const file = join(directory, 'a.yml');
  const clock = new FakeClock(0);
  const servers: RunningServer[] = [];
  let reloads = 0;
  const start: StartServers = async (onStarted) => {
    onStarted({ stop: async () => {}, reload: async () => ({ ok: ++reloads > failures }) });
    writeFileSync(file, 'new');
  };
  writeFileSync(file, 'old');
  await withWatchedDirectory(directory, start, clock)((server) => servers.push(server), new AbortController().signal);
  const stop = () => Promise.all(servers.map((server) => server.stop()));
  onTestFinished(async () => {
    await stop();
    rmSync(directory, { recursive: true });
  });
  const advanceUntil = (condition: () => void) =>
    vi.waitFor(async () => {
      await clock.advance(5_000);
      condition();
    }, 60_000);
  const waitForReloads = (count: number) => advanceUntil(() => expect(reloads).toBe(count));
  return { file, advanceUntil, waitForReloads, countReloads: () => reloads };
}

describe('withWatchedDirectory', () => {
  it('reloads once for a file that is changed during the start, removed, or added', async () => {
    const { file, advanceUntil, waitForReloads, countReloads } = await startWatched(0);
    await waitForReloads(1);
    rmSync(file);
    await waitForReloads(2);
    writeFileSync(file, '');
    await waitForReloads(3);
    let rounds = 0;
    await advanceUntil(() => expect(++rounds).toBeGreaterThan(5));
    expect(countReloads()).toBe(3);
  });

  it('retries a failed reload without another change', async () => {
    const { waitForReloads } = await startWatched(2);
    await waitForReloads(3);
  });
});
