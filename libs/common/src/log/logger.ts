import { pino } from 'pino';
import { type Log, type LogLevel, createLog, stringifyErrors } from './log';
import { toLogfmtLine } from './logfmt';

export interface LoggerOptions {
  readonly level: LogLevel;
  readonly format: 'logfmt' | 'json';
  /** Maps a position in the bundle to one in the source. By default, the position in the bundle is logged. */
  readonly sourceOf?: (file: string, line: string) => string | undefined;
  /** Receives each formatted line. Defaults to writing to standard error. */
  readonly write?: (line: string) => void;
}

/** Creates a logger that writes Alertmanager's format: `time=… level=INFO source=FILE:LINE msg="…" KEY=VALUE`. */
export function createLogger({
  level,
  format,
  sourceOf = () => undefined,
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
  return createLog((at, message, fields) => {
    if (logger.isLevelEnabled(at)) logger[at]({ source: findCaller(sourceOf), ...stringifyErrors(fields) }, message);
  });
}

type SourceOf = NonNullable<LoggerOptions['sourceOf']>;

/** Returns the `FILE:LINE` of the log statement, which is three stack frames above this function. */
function findCaller(sourceOf: SourceOf): string {
  const traced = { stack: '' };
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 3;
  Error.captureStackTrace(traced, findCaller);
  Error.stackTraceLimit = stackTraceLimit;
  const [, file = 'unknown', line = '0'] = /(?<![^/\\\s(])([^/\\\s(]+):(\d+):\d+\)?$/.exec(traced.stack) ?? [];
  return sourceOf(file, line) ?? `${file}:${line}`;
}
