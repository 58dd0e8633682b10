import errors from 'undici/lib/core/errors.js';

/**
 * Undici's error for too many response headers, but without a stack trace. Undici creates one such error per excess
 * header, and capturing thousands of stack traces would block the process for almost half a second.
 */
class CheapHeadersOverflowError extends errors.HeadersOverflowError {
  constructor() {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = 0;
    super();
    Error.stackTraceLimit = limit;
  }
}

// Undici's client copies the class when it is loaded, so this module must be imported first.
errors.HeadersOverflowError = CheapHeadersOverflowError;
