/**
 * Returns whether a value is wrapped in quotes. Docker's `--env-file` and the list form of `environment` in Compose
 * keep quotes as part of the value.
 */
export function isInQuotes(value: string): boolean {
  return /^(?:"[^"]*"|'[^']*')$/.test(value);
}

/** Returns the message for a variable whose value is quoted. It leaves out the value, which may be secret. */
export function describeQuotedValue(name: string): string {
  return `the value of ${name} is in quotes, which Docker does not remove: write ${name}=VALUE without them`;
}
