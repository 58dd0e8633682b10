import { AppError } from './app-error';

/** The storage path is in use, by another process or by this one. */
export const STORAGE_IN_USE = 'storage_in_use';

/** The storage path cannot be opened. */
export const STORAGE_UNUSABLE = 'storage_unusable';

/** The disk is full. Writes wait in memory until there is space. */
export const STORAGE_FULL = 'storage_full';

/** A write failed for another reason than a full disk. Nothing is written until a restart. */
export const STORAGE_WRITE_FAILED = 'storage_write_failed';

/** Whether an operation only failed to persist its result: it took effect in memory, and repeating it is harmless. */
export function tookEffect(error: unknown): error is AppError {
  return error instanceof AppError && (error.code === STORAGE_FULL || error.code === STORAGE_WRITE_FAILED);
}
