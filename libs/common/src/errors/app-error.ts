/** An unexpected error with a code that does not change between versions. */
export class AppError extends Error {
  override readonly name = 'AppError';

  constructor(
    readonly code: string,
    message: string,
    options?: { cause?: unknown },
  ) {
    super(message, options);
  }
}

/** The error for a request whose matchers are invalid or too expensive. The client gets the message with status 400. */
export class InvalidQueryError extends Error {}
