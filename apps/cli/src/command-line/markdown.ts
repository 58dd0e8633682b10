// Formats command output as GitHub's Markdown.
import { toLines } from './text-output';

/** A comment on GitHub can have 65,536 characters, so the Markdown shows at most this many rows of each list. */
const MAX_MARKDOWN_ROWS = 50;

/** Formats a table whose first row is the header. */
export function formatMarkdownTable([header = [], ...rows]: readonly (readonly string[])[]): string {
  const toRow = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return toLines([toRow(header), toRow(header.map(() => '---')), ...shortenList(rows.map(toRow))]);
}

/** Returns the first lines of a list or table, followed by a note if there are more. */
export function shortenList(rows: readonly string[]): readonly string[] {
  const hidden = rows.length - MAX_MARKDOWN_ROWS;
  return hidden > 0 ? [...rows.slice(0, MAX_MARKDOWN_ROWS), '', `The text output has ${hidden} more.`] : rows;
}

/** Wraps a text in a code span, so that a label can't add links or markup to a comment, or mention anyone. */
export function toCode(text: string): string {
  // An empty line would end the span.
  const line = text.replaceAll(/[\r\n]+/g, ' ');
  return `\`${line.replaceAll('`', "'")}\``;
}

/** Formats text that comes from an alert or a file: `plain` for a terminal, and `toCode` for Markdown. */
export type Literal = (text: string) => string;

export const plain: Literal = (text) => text;
