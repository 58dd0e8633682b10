import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readlinkSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_IN_USE } from '@tocsin/common/errors/disk.errors';
import { getErrorCode } from '@tocsin/common/errors/error-code';

/** A lock that ends with `release`, or with the process. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/**
 * A process that has locked a directory. It listens on `socket`, which is absolute or relative to the lock directory.
 */
interface Holder {
  socket: string;
  pid: number;
}

/** The paths of the sockets with which this process holds directory locks. */
const ownSockets = new Set<string>();

/**
 * The listen backlog of the lock's socket. If the lock's holder is suspended and its backlog fills up, connecting fails
 * with an error other than `ECONNREFUSED`, so the holder isn't mistaken for a dead process.
 */
const BACKLOG = 8;

/**
 * Locks a directory for this process. Throws `STORAGE_IN_USE`, with the holder's PID, if it is already locked.
 *
 * The holder of the lock listens on a Unix socket, which the kernel closes when the process ends. A dead holder is
 * therefore detected without timeouts and without comparing PIDs, which containers reuse.
 *
 * Each holder creates a symbolic link `holder-N` that names its socket, and the link with the highest N is the current
 * one. Creating a link fails if it exists, so only one of several processes can take over from a dead holder. Unlike a
 * regular file, a link can be written on a full disk.
 */
export async function lockDirectory(path: string): Promise<DirectoryLock> {
  const directory = join(path, 'lock');
  makeDirectory(directory);
  const { server, socket } = await listen(directory);
  try {
    for (;;) {
      const last = listNumbers(directory).at(-1) ?? 0;
      const holder = readHolder(directory, last);
      if (holder && (await isListening(resolve(directory, holder.socket)))) throw inUse(path, holder);
      const number = last + 1;
      if (!takeNumber(directory, number, socket)) continue;
      const older = listNumbers(directory).filter((other) => other !== number);
      if (older.some((other) => other > number)) {
        // Another process took over in the meantime.
        rmSync(getLinkPath(directory, number));
        continue;
      }
      for (const old of older) {
        const dead = readHolder(directory, old);
        if (dead) rmSync(resolve(directory, dead.socket), { force: true });
        rmSync(getLinkPath(directory, old), { force: true });
      }
      ownSockets.add(socket);
      return { release: () => end(server).then(() => void ownSockets.delete(socket)) };
    }
  } catch (error) {
    await end(server);
    throw error;
  }
}

/**
 * Returns whether `lockDirectory` failed because no file can be created. Trying is the only reliable test, because a
 * disk can look writable after the kernel has made it read-only. The lock needs an inode, but no space.
 */
export function isReadOnlyError(error: unknown): boolean {
  return ['EROFS', 'ENOSPC', 'EDQUOT'].includes(getErrorCode(error));
}

function inUse(path: string, holder: Holder): AppError {
  const who = ownSockets.has(holder.socket) ? 'this process already' : `another Tocsin process (pid ${holder.pid})`;
  const advice = 'stop it, or choose another directory with --storage.path';
  return new AppError(STORAGE_IN_USE, `storage path ${resolve(path)} is in use by ${who}: ${advice}`);
}

/**
 * Listens on a socket in the directory. Falls back to the system's temporary directory if the path is too long for a
 * socket (about 100 bytes) or the file system doesn't support sockets.
 */
async function listen(directory: string): Promise<{ server: Server; socket: string }> {
  const name = `holder-${randomBytes(6).toString('hex')}.sock`;
  const near = await listenOn(join(directory, name)).catch(() => null);
  if (near) return { server: near, socket: name };
  const socket = join(tmpdir(), `tocsin-${name}`);
  return { server: await listenOn(socket), socket };
}

async function listenOn(path: string): Promise<Server> {
  const server = createServer((connection) => connection.destroy());
  await once(server.listen({ path, backlog: BACKLOG }), 'listening');
  // A connection that cannot be accepted must not end the process.
  return server.on('error', () => undefined).unref();
}

function end(server: Server): Promise<void> {
  return new Promise((done) => server.close(() => done()));
}

/**
 * Returns whether a process is listening. This includes a suspended one, for which the kernel still accepts
 * connections.
 */
async function isListening(socketPath: string): Promise<boolean> {
  const connection = connect(socketPath);
  const error = await once(connection, 'connect').then(
    () => null,
    ({ code }: NodeJS.ErrnoException) => code,
  );
  connection.destroy();
  return error !== 'ECONNREFUSED' && error !== 'ENOENT';
}

const LINK = /^holder-([1-9]\d*)$/;

function getLinkPath(directory: string, number: number): string {
  return join(directory, `holder-${number}`);
}

/** Lists the numbers that are taken, in ascending order. The last one is that of the current holder. */
function listNumbers(directory: string): number[] {
  const numbers = readdirSync(directory).flatMap((name) => LINK.exec(name)?.[1] ?? []);
  return numbers.map(Number).sort((a, b) => a - b);
}

/** Returns null if the link is gone, or if a program that copied the directory has rewritten it or made it a file. */
function readHolder(directory: string, number: number): Holder | null {
  try {
    const [, pid, socket] = /^(\d+):(.+)$/.exec(readlinkSync(getLinkPath(directory, number))) ?? [];
    return socket === undefined ? null : { pid: Number(pid), socket };
  } catch {
    return null;
  }
}

/** Creates the symbolic link `holder-NUMBER`. Returns false if another process has created that link first. */
function takeNumber(directory: string, number: number, socket: string): boolean {
  try {
    symlinkSync(`${process.pid}:${socket}`, getLinkPath(directory, number));
    return true;
  } catch (error) {
    if (getErrorCode(error) === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Creates a directory, by default with access for its owner only, and any missing parents. Throws if that is
 * impossible. Node's recursive `mkdir` isn't used because it hangs in such places as `/proc`.
 */
export function makeDirectory(path: string, mode = 0o700): void {
  if (existsSync(path)) {
    if (!statSync(path).isDirectory()) throw new Error(`${path} is not a directory`);
    return;
  }
  const above = dirname(resolve(path));
  makeDirectory(above, 0o777);
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Another process may have been faster.
    if (code !== 'EEXIST') throw new Error(`cannot create a directory in ${above}`, { cause: code });
  }
}
