/** A URL for messages and metric labels: without credentials and parameters. */
export function displayUrl(url: string): string {
  const { protocol, host, pathname } = new URL(url);
  return `${protocol}//${host}${pathname.replace(/(?<!\/)\/+$/, '')}`;
}

/** The beginning of a text from elsewhere, such as an unexpected response, on one line. If it is cut, it ends with `…`. */
export function excerpt(text: string, maxLength = 120): string {
  const line = text.trim().replace(/\s+/g, ' ');
  if (line.length <= maxLength) return line;
  // Half of a surrogate pair is no character.
  return `${line.slice(0, maxLength - 1).replace(/[\ud800-\udbff]$/, '')}…`;
}
