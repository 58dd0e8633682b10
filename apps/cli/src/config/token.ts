import { createHash, randomBytes } from 'node:crypto';
import { type RunCommand, UsageError } from '../command-line/command';

/**
 * Runs `tocsin token`, which prints a new token and its line for the access file. It stores nothing. Throws a
 * `UsageError` if the name is invalid.
 */
export const createToken: RunCommand = (_flags, [name = ''], console) => {
  if (!/^\w[\w.-]*$/.test(name)) throw new UsageError('a name consists of letters, digits, _, ., and -');
  // The prefix lets secret scanners find a token that has leaked.
  const token = `tocsin_${randomBytes(32).toString('base64url')}`;
  const hash = createHash('sha256').update(token).digest('hex');
  console.out(`${token}\n  - { name: ${name}, sha256: ${hash} }\n`);
  console.err('The first line is the token. Add the second to "tokens" in the access file, and give it a role.\n');
  if (name === 'list') {
    console.err('tocsin: warning: this is a new, unused token named "list"; existing tokens are in the access file\n');
  }
  return Promise.resolve(0);
};
