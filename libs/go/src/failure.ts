/** The result of an operation that failed in an expected way, with the reason for the user. */
export interface Failure {
  readonly ok: false;
  readonly error: string;
}
