import { onTestFinished } from 'vitest';

/** Collects the unhandled rejections of the current test, which would otherwise fail the test run. */
export function captureUnhandledRejections(): unknown[] {
  const errors: unknown[] = [];
  const capture = (error: unknown): void => void errors.push(error);
  const others = process.listeners('unhandledRejection');
  process.removeAllListeners('unhandledRejection').on('unhandledRejection', capture);
  onTestFinished(() => {
    process.off('unhandledRejection', capture);
    for (const listener of others) process.on('unhandledRejection', listener);
  });
  return errors;
}
