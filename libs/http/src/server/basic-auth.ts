import { createHmac, randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { Worker } from 'node:worker_threads';
import { setNewest } from '@tocsin/common/collections';
import type { Secret } from '@tocsin/config/secret';
import { FairSet, toClientKey } from './fair-set';
import { createSlowestDecoyHash } from './web-config';

/** The number of cached results, separately for right and wrong passwords. */
const MAX_CACHED = 1000;

/** The number of passwords that may wait for a comparison. */
export const MAX_WAITING = 256;

/** The maximum number of passwords for which the server counts how often their check was dropped from the queue. */
const MAX_POSTPONED = 20_000;

/** Longer `Authorization` headers are rejected without a comparison. bcrypt reads only 72 bytes of a password. */
const MAX_HEADER_LENGTH = 2048;

/** Compares hashes in another thread. A comparison is slow on purpose, and must not delay notifications. */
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

/**
 * The result of a password check.
 *
 * - `user`: the user name and password are correct.
 * - `token`: the password belongs to some user, and this path accepts a password without a matching user name.
 * - `busy`: the password wasn't checked, because the queue was full or the client disconnected.
 */
export type LoginResult = 'user' | 'token' | 'wrong' | 'busy';

/** The credentials of a request, and the users to check them against. */
export interface Login {
  /** The `Authorization` header. */
  readonly header: string | undefined;
  /** bcrypt hashes by user name. */
  readonly users: ReadonlyMap<string, Secret>;
  /** Whether any user's password is enough, as a bearer token or with another user name. */
  readonly acceptsToken: boolean;
}

/** A password and a bcrypt hash to compare it with. A login succeeds if one of its candidates matches. */
interface Candidate {
  /** Identifies the user, hash, and password without revealing the password. */
  readonly key: string;
  readonly user: string;
  readonly password: string;
  readonly hash: string;
  readonly resultIfRight: LoginResult;
}

interface Comparison extends Candidate {
  /** The callbacks of the waiting requests. They get null if the comparison was dropped. */
  readonly waiters: Set<(matches: boolean | null) => void>;
}

/** Checks passwords against bcrypt hashes, one at a time, and caches the results. */
export class BasicAuth {
  /** The caches are separate, so that wrong passwords cannot displace a right one. */
  private readonly right = new Map<string, true>();
  private readonly wrong = new Map<string, true>();
  private readonly postponementsByKey = new Map<string, number>();
  /** The waiting comparisons and the running one. */
  private readonly comparisonsByKey = new Map<string, Comparison>();
  private readonly waiting = new FairSet<Comparison>(MAX_WAITING);
  private running: Comparison | null = null;
  /** The caches contain salted hashes, so that memory dumps show no passwords. */
  private readonly salt = randomBytes(32);
  private worker: Worker | null = null;

  /** Returns the login's result if it is known without running bcrypt, and null otherwise. */
  checkCached(login: Login): LoginResult | null {
    const candidates = this.listCandidates(login);
    const right = candidates.find(({ key }) => this.right.has(key));
    if (right !== undefined) return right.resultIfRight;
    return candidates.every(({ key }) => this.wrong.has(key)) ? 'wrong' : null;
  }

  /** Returns the user whose password an earlier check has found in a login, or null if there is none. */
  findUser(login: Login): string | null {
    const candidates = this.listCandidates(login).filter(({ resultIfRight }) => resultIfRight !== 'wrong');
    return candidates.find(({ key }) => this.right.has(key))?.user ?? null;
  }

  /** Checks a login from an IP address. Abort `disconnected` to take its comparisons out of the queue. */
  async check(login: Login, address: string, disconnected: AbortSignal): Promise<LoginResult> {
    for (const candidate of this.listCandidates(login)) {
      const matches = await this.compare(candidate, toClientKey(address), disconnected);
      if (matches === null) return 'busy';
      if (matches) return candidate.resultIfRight;
    }
    return 'wrong';
  }

  async close(): Promise<void> {
    await this.worker?.terminate();
  }

  private listCandidates({ header = '', users, acceptsToken }: Login): Candidate[] {
    if (header.length > MAX_HEADER_LENGTH) return [];
    const candidates: Candidate[] = [];
    const add = (user: string, password: string, hash: string, resultIfRight: LoginResult): void => {
      const parts = JSON.stringify([user, hash, password]);
      const key = createHmac('sha256', this.salt).update(parts).digest('base64');
      candidates.push({ key, user, password, hash, resultIfRight });
    };
    const given = parseBasicCredentials(header);
    if (given !== null) {
      const hash = users.get(given.user)?.reveal();
      // An unknown user takes just as long, so that the response time does not reveal which users exist.
      if (hash === undefined) add(given.user, given.password, createDecoyHash(users), 'wrong');
      else add(given.user, given.password, hash, 'user');
    }
    const token = /^bearer +(\S+)$/i.exec(header)?.[1] ?? given?.password;
    if (acceptsToken && token !== undefined) {
      for (const [user, hash] of users) add(user, token, hash.reveal(), 'token');
    }
    return candidates;
  }

  /** Resolves to whether the password matches the hash, or to null if they were not compared. */
  private async compare(candidate: Candidate, client: string, disconnected: AbortSignal): Promise<boolean | null> {
    const { key } = candidate;
    if (this.right.has(key)) return true;
    if (this.wrong.has(key)) return false;
    if (disconnected.aborted) return null;
    const known = this.comparisonsByKey.get(key);
    const comparison = known ?? { ...candidate, waiters: new Set() };
    const result = new Promise<boolean | null>((resolve) => {
      const leave = (): void => {
        comparison.waiters.delete(finish);
        if (comparison.waiters.size === 0 && this.waiting.delete(comparison)) this.postpone(comparison);
        resolve(null);
      };
      const finish = (matches: boolean | null): void => {
        disconnected.removeEventListener('abort', leave);
        resolve(matches);
      };
      comparison.waiters.add(finish);
      disconnected.addEventListener('abort', leave);
    });
    if (known === undefined) this.enqueue(comparison, client);
    return result;
  }

  private enqueue(comparison: Comparison, client: string): void {
    this.comparisonsByKey.set(comparison.key, comparison);
    const displaced = this.waiting.add(comparison, client);
    if (displaced !== null) this.postpone(displaced);
    this.startNext();
  }

  private postpone(comparison: Comparison): void {
    setNewest(this.postponementsByKey, MAX_POSTPONED, comparison.key, this.countPostponements(comparison) + 1);
    this.finish(comparison, null);
  }

  private countPostponements({ key }: Comparison): number {
    return this.postponementsByKey.get(key) ?? 0;
  }

  private finish(comparison: Comparison, matches: boolean | null): void {
    this.comparisonsByKey.delete(comparison.key);
    if (matches !== null) {
      setNewest(matches ? this.right : this.wrong, MAX_CACHED, comparison.key, true);
      this.postponementsByKey.delete(comparison.key);
    }
    for (const waiter of comparison.waiters) waiter(matches);
  }

  /**
   * Starts the next bcrypt comparison, going round-robin through the client addresses. Behind a proxy, all clients
   * share one address, so among an address's passwords, the one dropped from the queue most often goes first. That
   * favors Prometheus, which retries the same password, over an attacker, who sends new ones. Ties go to the newest.
   */
  private startNext(): void {
    if (this.running !== null) return;
    const comparisons = this.waiting.takeTurn();
    if (comparisons.length === 0) return;
    const next = comparisons.reduce((a, b) => (this.countPostponements(b) >= this.countPostponements(a) ? b : a));
    this.waiting.delete(next);
    this.running = next;
    this.ensureWorker().postMessage({ password: next.password, hash: next.hash });
  }

  private finishRunning(matches: boolean | null): void {
    if (this.running !== null) this.finish(this.running, matches);
    this.running = null;
  }

  private ensureWorker(): Worker {
    if (this.worker !== null) return this.worker;
    const bcrypt = createRequire(import.meta.url).resolve('bcryptjs');
    const worker = new Worker(WORKER, { eval: true, workerData: bcrypt });
    worker.unref();
    worker.on('message', (matches: boolean) => {
      this.finishRunning(matches);
      this.startNext();
    });
    // The waiting requests fail, and the next request starts another thread.
    worker.on('exit', () => {
      this.worker = null;
      this.finishRunning(null);
      for (const comparison of this.comparisonsByKey.values()) {
        this.waiting.delete(comparison);
        this.finish(comparison, null);
      }
    });
    worker.on('error', () => undefined);
    this.worker = worker;
    return worker;
  }
}

function createDecoyHash(users: Login['users']): string {
  return createSlowestDecoyHash([...users.values()].map((hash) => hash.reveal()));
}

/** Returns the user name in an `Authorization` header, without checking the password. */
export function parseUserName(header: string | undefined): string | undefined {
  return parseBasicCredentials(header)?.user;
}

/** Source: Go's `Request.BasicAuth`. */
function parseBasicCredentials(header: string | undefined): { user: string; password: string } | null {
  const [, encoded] = /^basic (.*)$/i.exec(header ?? '') ?? [];
  if (encoded === undefined) return null;
  const text = Buffer.from(encoded, 'base64').toString('utf8');
  const colon = text.indexOf(':');
  return colon < 0 ? null : { user: text.slice(0, colon), password: text.slice(colon + 1) };
}
