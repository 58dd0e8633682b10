import { afterEach, beforeEach, vi } from 'vitest';

/** Sets the user's time zone for each test of the file or suite, because commands print local times. */
export function useTimeZone(name: string): void {
  beforeEach(() => void vi.stubEnv('TZ', name));
  afterEach(() => void vi.unstubAllEnvs());
}
