/** The result of an operation that failed in an expected way, with the reason for the user. */
export interface Failure {
  readonly ok: false;
  readonly error: string;
}

/** Like `Failure`, for an operation that reports all of its errors together. */
export interface Failures<Reason = string> {
  readonly ok: false;
  readonly errors: readonly Reason[];
}

/** The result of an operation that produces a text. */
export type TextResult = Result<{ text: string }>;

/** The result of an operation that can fail in an expected way. `Fields` are the read-only fields of a success. */
export type Result<Fields, Failed = Failure> = Readonly<{ ok: true } & Fields> | Failed;

/** Returns the failure with this reason. */
export function toFailure(error: string): Failure {
  return { ok: false, error };
}
