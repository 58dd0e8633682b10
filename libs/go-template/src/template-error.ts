import { byteLength } from '@tocsin/go/text/strings';
import type { Source } from './ast';

/** Why a template cannot be parsed, escaped or executed. */
export interface TemplateError {
  /** Go's whole message: `template: NAME:LINE:COLUMN: executing "NAME" at <EXPR>: REASON`. */
  readonly message: string;
  /** The message without the position. */
  readonly reason: string;
  /** Name of the file or template. */
  readonly name: string;
  readonly line: number;
  /** In bytes from 0, as in Go; null if Go only reports the line. */
  readonly column: number | null;
  /** The exception, if the error comes from a bug in a function or in this library. */
  readonly bug?: TypeError;
}

/** Thrown at a syntax error, and caught where parsing started. */
export class ParseFailure extends Error {
  constructor(
    readonly reason: string,
    readonly line: number,
  ) {
    super(reason);
  }
}

/** A position in a template file or in a single template. The column counts bytes from 0. */
export interface SourcePosition {
  readonly name: string;
  readonly line: number;
  readonly column: number;
}

/** Converts an index in a template's text to a line and column. */
export function getPosition({ name, text }: Source, pos: number): SourcePosition {
  const before = text.slice(0, pos);
  const lines = before.split('\n');
  return { name, line: lines.length, column: byteLength(lines.at(-1) ?? '') };
}
