import { isThorough } from '@tocsin/common/testing/random-runs';
import { describe, it } from 'vitest';
import { attack } from '../../support/hostile/attack';
import { expectUnharmed } from '../../support/hostile/expect-unharmed';
import { seededRandom } from '../../support/random';

const THOROUGH_SECONDS = process.env['TOCSIN_LONG'] === '1' ? 600 : 120;
const seconds = Number(process.env['TOCSIN_TEST_ATTACK_SECONDS'] ?? (isThorough() ? THOROUGH_SECONDS : 30));

describe('Tocsin', () => {
  it(
    `survives hostile requests and receivers for ${seconds} s`,
    async () => expectUnharmed(await attack(seededRandom('hostile input'), seconds * 1_000)),
    (seconds + 300) * 1_000,
  );
});
