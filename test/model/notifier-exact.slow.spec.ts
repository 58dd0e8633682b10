import { describe, it } from 'vitest';
import { LIMIT_MS, playMany } from './many-traces';

describe('notifiers with shared state', () => {
  it(
    'send exactly the notifications of the reference model if nothing fails',
    () => playMany(true, { long: 2_500, all: 400 }),
    LIMIT_MS,
  );
});
