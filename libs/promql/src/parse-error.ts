import { byteLength } from '@tocsin/go/text/strings';
import type { SourceRange } from './ast';

/** An error in a text and its position. */
export interface ParseError extends SourceRange {
  readonly message: string;
}

/** Thrown when parsing cannot continue; caught in `parseExpression` and `parseMetricSelector`. */
export class ParseFailure extends Error implements ParseError {
  constructor(
    readonly start: number,
    readonly end: number,
    message: string,
  ) {
    super(message);
  }
}

/** Formats an error like Prometheus: `1:5: parse error: …`. The column counts bytes. */
export function formatParseError(text: string, { start, message }: ParseError): string {
  return `${text === '' ? 'unknown position' : lineAndColumn(text, start)}: parse error: ${message}`;
}

/** The position of a character: `line:column`, both from 1. The column counts bytes. */
export function lineAndColumn(text: string, index: number): string {
  const lines = text.slice(0, index).split('\n');
  return `${lines.length}:${byteLength(lines.at(-1) ?? '') + 1}`;
}
