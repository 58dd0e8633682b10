import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { readTextFile } from '@tocsin/config/text-file.loader';
import { hash, truncates } from 'bcryptjs';
import { isMap, parseDocument } from 'yaml';
import { type Console, type RunCommand, UsageError } from '../command-line/command';
import { readInput, STANDARD_INPUT } from '../command-line/read-input';

/** bcrypt's cost. Source: the documentation of Prometheus's web configuration. */
const COST = 10;

const USERS = 'basic_auth_users';
const SECTIONS = [USERS, 'tls_server_config', 'http_server_config', 'rate_limit'];

/**
 * Adds a user to a web configuration file, or changes the user's password. Creates the file if it is missing. Throws a
 * `UsageError` if the user name or password is invalid, or if the file can't be read or written or isn't a web
 * configuration.
 */
export const setPassword: RunCommand = async (_flags, [file = '', user], console) => {
  if (user === undefined) {
    throw new UsageError('expected a file and a user, as in: tocsin set-password web.yml alice');
  }
  if (user === '' || user.includes(':')) throw new UsageError('a user name cannot be empty or contain a colon');
  const failOnFile = (error: unknown): never => {
    throw new UsageError(`${file}: ${describeFileError(error)}`);
  };
  const isNew = !existsSync(file);
  const text = isNew ? '' : await readTextFile(file).catch(failOnFile);
  const password = process.stdin.isTTY ? await askForPassword(console) : await readPassword();
  if (password === '') throw new UsageError('the password is empty');
  if (truncates(password)) throw new UsageError('the password is too long; bcrypt reads only 72 bytes');
  const edited = putUser(text, user, await hash(password, COST));
  if (edited === null) throw new UsageError(`${file} is not a web configuration; name a new file, such as web.yml`);
  // Writing in place keeps the file's owner and mode, on which the server depends.
  await writeFile(file, edited).catch(failOnFile);
  console.out(`Set the password of ${user} in ${file}.\n`);
  if (isNew) console.out(`Start Tocsin with --web.config.file=${file} to require it.\n`);
  return 0;
};

/** Sets a user's password hash in a web config's YAML text, keeping comments. Null if the text isn't a web config. */
export function putUser(text: string, user: string, passwordHash: string): string | null {
  const document = parseDocument(text, { schema: 'failsafe' });
  const sections: unknown = document.errors.length === 0 ? (document.toJS() ?? {}) : null;
  if (typeof sections !== 'object' || sections === null) return null;
  if (!Object.keys(sections).every((name) => SECTIONS.includes(name))) return null;
  if (!isMap(document.get(USERS))) document.set(USERS, document.createNode({}));
  document.setIn([USERS, user], passwordHash);
  return document.toString({ lineWidth: 0 });
}

async function readPassword(): Promise<string> {
  return (await readInput(STANDARD_INPUT)).replace(/\r?\n$/, '');
}

async function askForPassword(console: Console): Promise<string> {
  // The readline interface has no `output` stream, so the typed password isn't echoed.
  const terminal = createInterface({ input: process.stdin, terminal: true });
  const lines = terminal[Symbol.asyncIterator]();
  const ask = async (prompt: string): Promise<string> => {
    console.err(prompt);
    const line = await lines.next();
    console.err('\n');
    if (line.done === true) throw new UsageError('no password was entered');
    return line.value;
  };
  try {
    const password = await ask('Password: ');
    if (password !== (await ask('Repeat the password: '))) throw new UsageError('the passwords do not match');
    return password;
  } finally {
    terminal.close();
  }
}
