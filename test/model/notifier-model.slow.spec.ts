import { describe, it } from 'vitest';
import { LIMIT_MS, playMany } from './many-traces';

describe('notifiers with shared state', () => {
  it(
    'lose no notification, repeat only those in flight, and send all resolved ones, under random faults',
    () => playMany(false, { long: 10_000, all: 500 }),
    LIMIT_MS,
  );
});
