import { isThorough } from '@tocsin/common/testing/random-runs';
import { describe, it } from 'vitest';
import { attack } from '../../support/hostile/attack';
import { expectUnharmed } from '../../support/hostile/expect-unharmed';
import { seededRandom } from '../../support/random';

const TEN_MINUTES = 600;
const seconds = Number(process.env['TOCSIN_TEST_ATTACK_SECONDS'] ?? (isThorough() ? TEN_MINUTES : 30));

describe('Tocsin', () => {
  it(
    `survives hostile requests and receivers for ${seconds} s`,
    async () => expectUnharmed(await attack(seededRandom('hostile input'), seconds * 1_000)),
    (seconds + 300) * 1_000,
  );
});
