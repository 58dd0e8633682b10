import { inspect } from 'node:util';
import { pino } from 'pino';
import { type Log, type LogLevel, createLog, stringifyErrors } from './log';
import { toLogfmtLine } from './logfmt';
import { RepeatedErrors } from './repeated-errors';
import type { CallSite } from './stack';

export interface LoggerOptions {
  readonly level: LogLevel;
  readonly format: 'logfmt' | 'json';
  /** Maps a position in the bundle to one in the source. By default, the position in the bundle is logged. */
  readonly sourceOf?: (site: CallSite) => string | undefined;
  /** Removes secrets from the fields `err` and `stack`. By default, they are logged unchanged. */
  readonly redact?: (text: string) => string;
  /** Receives each formatted line. Defaults to writing to standard error. */
  readonly write?: (line: string) => void;
}

/** Creates a logger that writes Alertmanager's format: `time=… level=INFO source=FILE:LINE msg="…" KEY=VALUE`. */
export function createLogger({
  level,
  format,
  sourceOf = () => undefined,
  redact = (text) => text,
  write = (line) => process.stderr.write(line),
}: LoggerOptions): Log {
  const logger = pino(
    {
      level,
      base: null,
      timestamp: () => `,"time":"${new Date().toISOString()}"`,
      formatters: { level: (label) => ({ level: label.toUpperCase() }) },
    },
    { write: format === 'json' ? write : (line) => write(toLogfmtLine(line)) },
  );
  const repeatedErrors = new RepeatedErrors();
  return createLog((at, message, given, findSite) => {
    if (!logger.isLevelEnabled(at)) return;
    // The stack is long, so it comes last.
    const { stack, ...fields }: Record<string, unknown> = stringifyErrors(given);
    if (typeof fields['err'] === 'string') fields['err'] = redact(fields['err']);
    if (typeof stack === 'string') {
      const omitted = repeatedErrors.admit(stack, message + inspect(fields), Date.now());
      if (omitted === null) return;
      if (omitted > 0) fields['omitted'] = omitted;
      fields['stack'] = redact(stack);
    }
    const site = findSite();
    logger[at]({ source: sourceOf(site) ?? `${site.file}:${site.line}`, ...fields }, message);
  });
}
