import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readlinkSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { AppError } from '@tocsin/common/errors/app-error';
import { STORAGE_IN_USE } from '@tocsin/common/errors/disk.errors';

/** A lock that ends with `release`, or with the process. */
export interface DirectoryLock {
  release(): Promise<void>;
}

/** A process that locked a folder. `socket`: where it listens while it runs, in the lock folder unless the path is absolute. */
interface Holder {
  number: number;
  socket: string;
  pid: number;
}

/** Sockets of this process. */
const ownSockets = new Set<string>();

/** A stopped process can have this many pending connections. Further ones fail, but with another error than for a dead process. */
const BACKLOG = 8;

/**
 * Locks a folder for this process. Rejects with the pid of the holder if it is locked.
 *
 * The holder listens on a socket, which the kernel closes when the process ends. This needs neither timeouts nor a comparison of
 * pids, which containers reuse. The symbolic link with the highest number names the socket. Each number can be created only once, so
 * that exactly one of several processes takes over from a dead holder. Dangling links are used because they can be created on a
 * full disk.
 */
export async function lockDirectory(path: string): Promise<DirectoryLock> {
  const folder = join(path, 'lock');
  makeDirectory(folder);
  const { server, socket } = await listen(folder);
  try {
    for (;;) {
      const holder = holdersOf(folder).at(-1);
      if (holder && (await isListening(resolve(folder, holder.socket)))) throw inUse(path, holder);
      const number = (holder?.number ?? 0) + 1;
      if (!takeNumber(folder, number, socket)) continue;
      const older = holdersOf(folder).filter((other) => other.number !== number);
      if (older.some((other) => other.number > number)) {
        // Another process took over in the meantime.
        rmSync(linkOf(folder, number));
        continue;
      }
      for (const { number: old, socket: dead } of older) {
        rmSync(resolve(folder, dead), { force: true });
        rmSync(linkOf(folder, old), { force: true });
      }
      ownSockets.add(socket);
      return { release: () => end(server).then(() => void ownSockets.delete(socket)) };
    }
  } catch (error) {
    await end(server);
    throw error;
  }
}

/** Whether `lockDirectory` failed because no file can be created. Only that shows it: a disk can look writable after the kernel has made
 *  it read-only. The lock needs an inode, but no space. */
export function isReadOnlyError(error: unknown): boolean {
  return ['EROFS', 'ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '');
}

function inUse(path: string, holder: Holder): AppError {
  const who = ownSockets.has(holder.socket) ? 'this process already' : `another Tocsin process (pid ${holder.pid})`;
  const advice = 'stop it, or give this one another folder with --storage.path';
  return new AppError(STORAGE_IN_USE, `storage path ${resolve(path)} is in use by ${who}: ${advice}`);
}

/** Listens in the folder, or in the system's temporary folder if the path is too long for a socket (about 100 bytes) or the file
 *  system does not support sockets. */
async function listen(folder: string): Promise<{ server: Server; socket: string }> {
  const name = `holder-${randomBytes(6).toString('hex')}.sock`;
  const near = await listenOn(join(folder, name)).catch(() => null);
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

/** Whether a process listens. This includes stopped ones, for which the kernel accepts connections. */
async function isListening(socketPath: string): Promise<boolean> {
  const connection = connect(socketPath);
  const error = await once(connection, 'connect').then(
    () => null,
    ({ code }: NodeJS.ErrnoException) => code,
  );
  connection.destroy();
  return error !== 'ECONNREFUSED' && error !== 'ENOENT';
}

const LINK = /^holder-(\d+)$/;

function linkOf(folder: string, number: number): string {
  return join(folder, `holder-${number}`);
}

/** All holders by number; the last one is the current one. */
function holdersOf(folder: string): Holder[] {
  return readdirSync(folder)
    .flatMap((name) => {
      const number = LINK.exec(name)?.[1];
      const [, pid, socket] = (number !== undefined && /^(\d+):(.+)$/.exec(targetOf(join(folder, name)))) || [];
      return socket === undefined ? [] : [{ number: Number(number), pid: Number(pid), socket }];
    })
    .sort((a, b) => a.number - b.number);
}

/** Empty if the link was removed in the meantime. */
function targetOf(link: string): string {
  try {
    return readlinkSync(link);
  } catch {
    return '';
  }
}

/** False if another process was faster. */
function takeNumber(folder: string, number: number, socket: string): boolean {
  try {
    symlinkSync(`${process.pid}:${socket}`, linkOf(folder, number));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/** Creates a folder that only its owner can read, and its parents. Node's recursive `mkdir` never returns where that is impossible, such
 *  as in `/proc`. */
export function makeDirectory(path: string, mode = 0o700): void {
  if (existsSync(path)) {
    if (!statSync(path).isDirectory()) throw new Error(`${path} is not a folder`);
    return;
  }
  const above = dirname(resolve(path));
  makeDirectory(above, 0o777);
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    // Another process may have been faster.
    if (code !== 'EEXIST') throw new Error(`cannot create a folder in ${above}`, { cause: code });
  }
}
