import { createHmac, randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { getOrAdd, setNewest } from '@tocsin/common/collections';
import type { Secret } from '@tocsin/config/secret';
import { decoyHash } from './web-config';

/** Number of cached results, separately for right and wrong passwords. */
const MAX_CACHED = 1000;

/** Compares hashes in another thread. This takes long on purpose, and must not delay notifications. */
const WORKER = `
const { parentPort, workerData } = require('node:worker_threads');
const bcrypt = require(workerData);
parentPort.on('message', ({ password, hash }) => {
  let matches = false;
  try {
    matches = bcrypt.compareSync(password, hash);
  } catch {}
  parentPort.postMessage(matches);
});
`;

interface Comparison {
  readonly password: string;
  readonly hash: string;
  readonly resolve: (matches: boolean) => void;
}

/** Compares passwords with bcrypt hashes, and caches the results. */
export class BasicAuth {
  /** Separate, so that no number of wrong passwords displaces a right one. */
  private readonly right = new Map<string, true>();
  private readonly wrong = new Map<string, true>();
  private readonly pending = new Map<string, Promise<boolean>>();
  private readonly queue = new ComparisonQueue();
  private running: Comparison | null = null;
  /** The caches contain salted hashes, so that memory dumps show no passwords. */
  private readonly salt = randomBytes(32);
  private worker: Worker | null = null;

  /** Whether an `Authorization` header contains a user with the right password. `client`: IP address. */
  async admits(header: string | undefined, users: ReadonlyMap<string, Secret>, client: string): Promise<boolean> {
    const given = credentialsOf(header);
    if (given === null) return false;
    const known = users.get(given.user);
    // Takes as long for unknown users, so that the response time does not reveal which ones exist.
    const hash = known?.reveal() ?? decoyHash([...users.values()].map((one) => one.reveal()));
    const matches = await this.matches(given.password, hash, given.user, client);
    return known !== undefined && matches;
  }

  /** Whether an `Authorization` header contains the password of any user: as a bearer token, or with another user name.
   *  Clients that push metrics know only a token. */
  async admitsToken(header: string | undefined, users: ReadonlyMap<string, Secret>, client: string): Promise<boolean> {
    const [, bearer] = /^bearer +(\S+)$/i.exec(header ?? '') ?? [];
    const token = bearer ?? credentialsOf(header)?.password;
    if (token === undefined) return false;
    for (const [user, hash] of users) if (await this.matches(token, hash.reveal(), user, client)) return true;
    return false;
  }

  async close(): Promise<void> {
    await this.worker?.terminate();
  }

  private async matches(password: string, hash: string, user: string, client: string): Promise<boolean> {
    const key = createHmac('sha256', this.salt)
      .update(JSON.stringify([user, hash, password]))
      .digest('base64');
    if (this.right.has(key)) return true;
    if (this.wrong.has(key)) return false;
    const pending = this.pending.get(key);
    if (pending !== undefined) return pending;
    const answer = new Promise<boolean>((resolve) => {
      this.queue.add({ password, hash, resolve }, client);
      this.startNext();
    });
    this.pending.set(key, answer);
    const matches = await answer;
    this.pending.delete(key);
    // Without a worker there was no comparison.
    if (this.worker !== null) setNewest(matches ? this.right : this.wrong, MAX_CACHED, key, true);
    return matches;
  }

  private startNext(): void {
    if (this.running !== null) return;
    this.running = this.queue.take();
    if (this.running === null) return;
    const { password, hash } = this.running;
    this.runningWorker().postMessage({ password, hash });
  }

  private runningWorker(): Worker {
    if (this.worker !== null) return this.worker;
    const bcrypt = createRequire(import.meta.url).resolve('bcryptjs');
    const worker = new Worker(WORKER, { eval: true, workerData: bcrypt });
    worker.unref();
    worker.on('message', (matches: boolean) => {
      this.running?.resolve(matches);
      this.running = null;
      this.startNext();
    });
    // Refuses waiting requests. The next one starts another thread.
    worker.on('exit', () => {
      this.worker = null;
      for (let one = this.running; one !== null; one = this.queue.take()) one.resolve(false);
      this.running = null;
    });
    worker.on('error', () => undefined);
    return (this.worker = worker);
  }
}

/** Takes clients in turn, and of each client the latest first. So right credentials do not wait for many wrong ones. */
class ComparisonQueue {
  private readonly byClient = new Map<string, Comparison[]>();

  add(comparison: Comparison, client: string): void {
    getOrAdd(this.byClient, client, () => []).push(comparison);
  }

  take(): Comparison | null {
    for (const [client, waiting] of this.byClient) {
      const latest = waiting.pop() ?? null;
      this.byClient.delete(client);
      if (waiting.length > 0) this.byClient.set(client, waiting);
      return latest;
    }
    return null;
  }
}

/** The user name in an `Authorization` header. It has been checked if the server has passwords, otherwise a proxy may have done
 *  that. */
export function userOf(header: string | undefined): string | undefined {
  return credentialsOf(header)?.user;
}

/** Source: Go `Request.BasicAuth`. */
function credentialsOf(header: string | undefined): { user: string; password: string } | null {
  const [, encoded] = /^basic (.*)$/i.exec(header ?? '') ?? [];
  if (encoded === undefined) return null;
  const text = Buffer.from(encoded, 'base64').toString('utf8');
  const colon = text.indexOf(':');
  return colon < 0 ? null : { user: text.slice(0, colon), password: text.slice(colon + 1) };
}
