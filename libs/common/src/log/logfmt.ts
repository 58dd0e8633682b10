import { inspect } from 'node:util';

/** Converts a log line from JSON to logfmt. The result ends with a newline. */
export function toLogfmtLine(json: string): string {
  const { time, level, source, msg, ...fields } = JSON.parse(json) as Record<string, unknown>;
  const pairs = Object.entries({ time, level, source, msg, ...fields }).map(
    ([key, value]) => `${key}=${logfmtValue(value)}`,
  );
  return `${pairs.join(' ')}\n`;
}

function logfmtValue(value: unknown): string {
  const text = typeof value === 'string' ? value : typeof value === 'object' ? JSON.stringify(value) : inspect(value);
  return text === '' || /[\s"=\\]|[^\x21-\x7e]/.test(text) ? JSON.stringify(text) : text;
}
