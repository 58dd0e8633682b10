import { ProblemError } from '@tocsin/http/server/http.errors';

/** Neither the shared nor a local state can be used at the moment. */
export class StateUnavailableError extends ProblemError {
  constructor(reason: string, options?: ErrorOptions) {
    super({ kind: 'unavailable', message: reason });
    this.message = reason;
    if (options?.cause !== undefined) this.cause = options.cause;
  }
}
