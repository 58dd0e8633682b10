import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { UnfinishedRuns } from './unfinished-runs.client';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-runs-'));
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

describe('UnfinishedRuns', () => {
  it('does not end the process if its file cannot be removed after ten minutes', () => {
    const file = join(folder, 'runs');
    UnfinishedRuns.begin(file);
    // A folder cannot be removed like a file, as on a disk that has become read-only.
    rmSync(file);
    mkdirSync(file);
    expect(() => vi.advanceTimersByTime(600_000)).not.toThrow();
  });
});
