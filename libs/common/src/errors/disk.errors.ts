import { AppError } from './app-error';

/** The error code for a storage path that is already locked, by another process or by this one. */
export const STORAGE_IN_USE = 'storage_in_use';

/** The error code for a storage path that cannot be opened. */
export const STORAGE_UNUSABLE = 'storage_unusable';

/** The error code for a full disk. Writes are buffered in memory until there is space. */
export const STORAGE_FULL = 'storage_full';

/** The error code for any other failed write. Nothing more is written until the process restarts. */
export const STORAGE_WRITE_FAILED = 'storage_write_failed';

/**
 * Returns whether an operation took effect in memory and only failed to persist its result. Retrying it is harmless.
 */
export function isPersistenceOnlyError(error: unknown): error is AppError {
  return error instanceof AppError && (error.code === STORAGE_FULL || error.code === STORAGE_WRITE_FAILED);
}
