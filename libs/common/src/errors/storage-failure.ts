import { isBug } from '../log/stack';
import { getErrorCode } from './error-code';
import { describeRedisProblem } from './redis-unreachable';

/** Returns whether Redis or the disk has failed, which is the only error that scheduled work is expected to throw. */
export function isStorageFailure(error: unknown): boolean {
  return describeRedisProblem(error) !== null || (getErrorCode(error) !== '' && !isBug(error));
}
