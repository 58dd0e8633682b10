import { readFileSync } from 'node:fs';
import { AppError } from '@tocsin/common/errors/app-error';
import { describeError } from '@tocsin/common/log/log';

/** Credentials that aren't part of the Redis URL. Each field is empty if its `--redis.…` flag isn't set. */
export interface RedisCredentials {
  readonly passwordFile: string;
  readonly sentinelUsername: string;
  readonly sentinelPassword: string;
  readonly sentinelPasswordFile: string;
}

/**
 * Returns a password for ioredis that follows the changes of a file. Undefined if `file` is empty. Throws if the file
 * is unusable.
 *
 * The result is really an object, which ioredis converts to text each time it logs in. Unlike a getter, it survives the
 * copies of the options that BullMQ and the cluster client make.
 */
export function openPasswordFile(file: string | undefined): string | undefined {
  if (!file) return undefined;
  let password = readPassword(file);
  const toString = (): string => {
    try {
      password = readPassword(file);
    } catch {
      // The file is being replaced, so the last password is the best guess.
    }
    return password;
  };
  return { toString } as unknown as string;
}

function readPassword(file: string): string {
  try {
    const password = readFileSync(file, 'utf8').trim();
    if (password === '') throw new Error('the file is empty');
    return password;
  } catch (error) {
    throw new AppError('redis_password_file', `cannot read the Redis password from ${file}: ${describeError(error)}`);
  }
}
