/** An address that a mail server didn't accept, although it accepted the same email for others (ADR 65). */
export interface MissedRecipient {
  readonly address: string;
  /** The server's reply, such as `550 5.1.1 User unknown`, or the error of the last retry. */
  readonly error: string;
  /** Whether a retry may succeed, as with greylisting. */
  readonly isDeferred: boolean;
}

const MAX_NAMED = 5;

/** Returns the first few addresses as a text, such as `a@example.org, b@example.org`. */
export function formatMissedAddresses(missed: readonly MissedRecipient[]): string {
  const named = missed.slice(0, MAX_NAMED).map(({ address }) => address);
  const more = missed.length - named.length;
  return more > 0 ? `${named.join(', ')}, and ${more} more` : named.join(', ');
}

/** Returns the distinct errors of the addresses that `formatMissedAddresses` names. */
export function formatMissedErrors(missed: readonly MissedRecipient[]): string {
  return [...new Set(missed.slice(0, MAX_NAMED).map(({ error }) => error))].join('; ');
}
