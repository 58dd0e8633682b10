/** Docker's `--env-file` and the list form of `environment` in Compose take quotes for a part of the value. */
export function isInQuotes(value: string): boolean {
  return /^(?:"[^"]*"|'[^']*')$/.test(value);
}

/** Does not contain the value, which may be secret. */
export function quotesMessage(name: string): string {
  return `the value of ${name} is in quotes, which Docker does not remove: write ${name}=VALUE without them`;
}
