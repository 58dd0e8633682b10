import { quote } from '@tocsin/go/text/quote';

const MIN_LENGTH = 59;
const MIN_COST = 4;
const MAX_COST = 31;

/** Why a text is not a bcrypt hash; null if it is one. Source: Go `bcrypt.Cost`, with which Alertmanager checks users. */
export function bcryptHashProblem(hash: string): string | null {
  if (hash.length < MIN_LENGTH) return 'crypto/bcrypt: hashedSecret too short to be a bcrypted password';
  const [first = '', version = ''] = hash;
  if (first !== '$') {
    return `crypto/bcrypt: bcrypt hashes must start with '$', but hashedSecret started with '${first}'`;
  }
  if (version > '2') {
    return `crypto/bcrypt: bcrypt algorithm version '${version}' requested is newer than current version '2'`;
  }
  const [, digits] = /^\$2[a-z]?\$(..)/.exec(hash) ?? [];
  if (digits === undefined || !/^\d\d$/.test(digits)) {
    return `strconv.Atoi: parsing ${quote(digits ?? hash.slice(4, 6))}: invalid syntax`;
  }
  const cost = Number(digits);
  if (cost >= MIN_COST && cost <= MAX_COST) return null;
  return `crypto/bcrypt: cost ${cost} is outside allowed inclusive range ${MIN_COST}..${MAX_COST}`;
}

/** A hash that no password matches. Comparing takes as long as for the slowest of these hashes. */
export function decoyHash(hashes: readonly string[]): string {
  const costs = hashes.map((hash) => Number(/^\$2[a-z]?\$(\d\d)\$/.exec(hash)?.[1] ?? 0));
  const cost = Math.max(MIN_COST, ...costs);
  return `$2b$${String(cost).padStart(2, '0')}$${'.'.repeat(22)}${'/'.repeat(31)}`;
}
