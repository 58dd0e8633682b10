import { compareSync } from 'bcryptjs';
import { describe, expect, it } from 'vitest';
import { findBcryptHashProblem, type ClientAuth, findClientProblem, createSlowestDecoyHash } from './web-config';

const trusted = { isTrusted: true, altNames: '' };
const stranger = { isTrusted: false, altNames: '' };
const MISSING = "tls: client didn't provide a certificate";
const UNTRUSTED = 'tls: failed to verify certificate of the client';

describe('findClientProblem', () => {
  it.each<[ClientAuth, none: string | null, any: string | null, trusted: string | null]>([
    ['none', null, null, null],
    ['request', null, null, null],
    ['require-any', MISSING, null, null],
    ['verify-if-given', null, UNTRUSTED, null],
    ['require-and-verify', MISSING, UNTRUSTED, null],
  ])('%s', (rule, ...problems) => {
    expect([null, stranger, trusted].map((shown) => findClientProblem(shown, rule, null))).toEqual(problems);
  });
});

describe('findClientProblem, with allowed names,', () => {
  const allowed = ['two.example', 'me@example.test', '10.0.0.1', '::1', 'spiffe://a, DNS:evil'];
  it.each([
    ['DNS:one.example, DNS:two.example', true],
    ['email:me@example.test', true],
    ['IP Address:10.0.0.1', true],
    ['IP Address:0:0:0:0:0:0:0:1', true],
    ['URI:"spiffe://a, DNS:evil"', true],
    ['DNS:one.example', false],
    ['URI:"http://x/, DNS:two.example"', false],
    ['DirName:two.example', false],
    ['', false],
  ])('%s', (altNames, isAllowed) => {
    const problem = findClientProblem({ isTrusted: true, altNames }, 'require-and-verify', allowed);
    expect(problem === null).toBe(isAllowed);
    if (problem !== null) expect(problem).toMatch(/^could not find allowed SANs in client cert, found: \[two/);
  });

  it('requires a certificate', () => {
    expect(findClientProblem(null, 'verify-if-given', ['a'])).toBe(MISSING);
    expect(findClientProblem(stranger, 'request', [])).toMatch('could not find allowed SANs');
  });
});

const rest = `${'a'.repeat(22)}${'b'.repeat(31)}`;

describe('findBcryptHashProblem', () => {
  it.each(['$2y$10$', '$2a$04$', '$2b$31$', '$2$12$x'])('accepts %s…', (start) => {
    expect(findBcryptHashProblem(start + rest)).toBeNull();
  });

  it.each([
    ['secret', 'crypto/bcrypt: hashedSecret too short to be a bcrypted password'],
    [`x2y$10$${rest}`, "crypto/bcrypt: bcrypt hashes must start with '$', but hashedSecret started with 'x'"],
    [`$3y$10$${rest}`, "crypto/bcrypt: bcrypt algorithm version '3' requested is newer than current version '2'"],
    [`$2y$1x$${rest}`, 'strconv.Atoi: parsing "1x": invalid syntax'],
    [`$2y$03$${rest}`, 'crypto/bcrypt: cost 3 is outside allowed inclusive range 4..31'],
    [`$2y$32$${rest}`, 'crypto/bcrypt: cost 32 is outside allowed inclusive range 4..31'],
  ])('rejects %s', (hash, problem) => expect(findBcryptHashProblem(hash)).toBe(problem));
});

describe('createSlowestDecoyHash', () => {
  it('has the cost of the slowest hash, and matches no password', () => {
    expect(createSlowestDecoyHash([`$2y$05$${rest}`, `$2a$07$${rest}`])).toMatch(/^\$2b\$07\$/);
    const decoy = createSlowestDecoyHash([`$2y$04$${rest}`]);
    expect(findBcryptHashProblem(decoy)).toBeNull();
    expect(compareSync('', decoy)).toBe(false);
  });
});
