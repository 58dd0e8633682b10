import { randomBytes } from 'node:crypto';
import { statSync } from 'node:fs';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import type { Readable } from 'node:stream';
import { describeFileError } from '@tocsin/common/errors/input-errors';
import { describeError } from '@tocsin/common/log/log';
import { checkSnapshot } from '@tocsin/state/backup/snapshot-stream';
import { PRIVATE_FILE_MODE } from '@tocsin/state/disk/private-files.store';
import { downloadFromServer } from '../client/call-api';
import { type RunCommand, UsageError } from '../command-line/command';
import { describeSnapshot } from './describe-snapshot';

/** Runs `tocsin backup`. Writes to a temporary file first, so that a failed backup never replaces a good one. */
export const backup: RunCommand = async (flags, [path = ''], console) => {
  const urlFlag = flags.isOn('evaluator-only') ? 'evaluator.url' : 'notifier.url';
  const unfinished = `${path}.${randomBytes(4).toString('hex')}.unfinished`;
  const file = await createFile(path, unfinished);
  try {
    const request = { method: 'POST', path: '/-/snapshot' } as const;
    const summary = await downloadFromServer(flags, request, urlFlag, async (body) => {
      try {
        await save(body, file, flags.durationMs('timeout'));
        return await checkSnapshot(file, null);
      } catch (error) {
        throw new UsageError(`the backup has failed, and ${path} is unchanged: ${describeError(error)}`);
      }
    });
    await rename(unfinished, path);
    console.out(`Saved the backup to ${path}.\n${describeSnapshot(summary)}`);
    return 0;
  } finally {
    await file.close();
    await rm(unfinished, { force: true });
  }
};

async function createFile(path: string, unfinished: string): Promise<FileHandle> {
  try {
    const isOther = path === '-' || statSync(path, { throwIfNoEntry: false })?.isFile() === false;
    if (!isOther) return await open(unfinished, 'wx+', PRIVATE_FILE_MODE);
  } catch (error) {
    throw new UsageError(`cannot create ${path}: ${describeFileError(error)}`);
  }
  throw new UsageError(`cannot save the backup to ${path}: it is not a regular file`);
}

/** Streams a response to a file. `timeoutMs` is an idle timeout, because a large backup can outlast any fixed limit. */
async function save(body: Readable, file: FileHandle, timeoutMs: number): Promise<void> {
  const timer = setTimeout(() => body.destroy(new Error('the server has stopped responding')), timeoutMs);
  try {
    for await (const chunk of body as AsyncIterable<Buffer>) {
      await file.appendFile(chunk);
      timer.refresh();
    }
  } finally {
    clearTimeout(timer);
  }
  await file.sync();
}
