import { describe, expect, it } from 'vitest';
import { waitFor } from '../../support/wait-for';
import { Supervisor } from './supervisor';

const LIMIT_BYTES = 1_000;

/** Returns a server whose first process is in the given state, and whose later processes are healthy. */
function aServer(hasEnded: boolean, peakBytes: number) {
  const aProcess = (state: { hasEnded: boolean; peakBytes: number }) => ({
    hasEnded: state.hasEnded,
    memory: () => ({ rssBytes: 1, peakBytes: state.peakBytes }),
    kill: async () => ({ code: null, signal: null }),
    tail: () => '',
  });
  return {
    process: aProcess({ hasEnded, peakBytes }),
    restarts: 0,
    async restart() {
      this.restarts++;
      this.process = aProcess({ hasEnded: false, peakBytes: 0 });
    },
    stop: async () => undefined,
  };
}

describe('Supervisor', () => {
  it.each([
    ['that exceeds its limit, and counts a crash', aServer(false, 1_001), false, { crashes: 1, peakBytes: 1_001 }],
    ['that has exited, and counts a crash', aServer(true, 0), false, { crashes: 1 }],
    ['that it killed on request, and counts no crash', aServer(false, 1_000), true, { crashes: 0, peakBytes: 1_000 }],
  ])('restarts a server %s', async (_, server, isKilled, expected) => {
    const supervisor = new Supervisor(server, LIMIT_BYTES, () => undefined);
    if (isKilled) supervisor.kill();
    await waitFor('a restart', () => server.restarts > 0);
    await supervisor.stop();
    expect(supervisor).toMatchObject(expected);
  });
});
