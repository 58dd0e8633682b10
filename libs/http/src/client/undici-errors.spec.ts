import errors from 'undici/lib/core/errors.js';
import { describe, expect, it } from 'vitest';
import './undici';

describe('HeadersOverflowError of undici', () => {
  it('has no stack trace', () => {
    const error = new errors.HeadersOverflowError();
    expect(error.message).toBe('Headers Overflow Error');
    expect(error.stack).not.toContain(' at ');
    expect(new Error().stack).toContain(' at ');
  });
});
