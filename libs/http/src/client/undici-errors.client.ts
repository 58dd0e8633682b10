import errors from 'undici/lib/core/errors.js';

/**
 * If a server sends more headers than allowed, undici creates this error again for each further one that it has already
 * received. Thousands of stack traces would block the process for almost half a second for each such response.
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
