import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { MIB } from './measure';

/** Formats a count with thousands separators. */
export function formatCount(count: number): string {
  return count.toLocaleString('en-US');
}

/** Formats a measured value with two or three significant digits, or as a whole number if it has more. */
export function formatFigure(value: number): string {
  if (value >= 100) return formatCount(Math.round(value));
  return value.toFixed(value >= 1 ? 1 : 2);
}

/** Formats a size in MiB. */
export function formatBytes(bytes: number): string {
  return `${formatFigure(bytes / MIB)} MiB`;
}

/** Returns the size of a workload after `--scale`. */
export function scaleCount(count: number, scale: number): number {
  return Math.max(1, Math.round(count * scale));
}

/** Formats a Markdown table whose first row is the header. All columns but the first are aligned right. */
export function formatMarkdownTable([header = [], ...rows]: readonly (readonly string[])[]): string {
  const formatRow = (cells: readonly string[]) => `| ${header.map((_, at) => cells[at] ?? '').join(' | ')} |`;
  const rule = `|---|${'--:|'.repeat(header.length - 1)}`;
  return [formatRow(header), rule, ...rows.map(formatRow)].join('\n');
}

/** Replaces the text between `<!-- bench:NAME -->` and `<!-- /bench -->`. Throws if either marker is missing. */
export function replaceBlock(markdown: string, name: string, text: string): string {
  const opening = `<!-- bench:${name} -->`;
  const start = markdown.indexOf(opening);
  const end = markdown.indexOf('<!-- /bench -->', start);
  if (start === -1 || end === -1) throw new Error(`the guide has no block that begins with ${opening}`);
  return `${markdown.slice(0, start)}${opening}\n\n${text}\n\n${markdown.slice(end)}`;
}

/** Replaces blocks in a guide, such as `docs/sizing.md`. */
export function writeBlocks(guide: string, textsByName: Readonly<Record<string, string>>): void {
  const path = toCheckoutPath(guide);
  let markdown = readFileSync(path, 'utf8');
  for (const [name, text] of Object.entries(textsByName)) markdown = replaceBlock(markdown, name, text);
  writeFileSync(path, markdown);
}

/** Resolves a path relative to the checkout. `scripts/tools.mjs` sets the variable, because this code runs bundled. */
export function toCheckoutPath(path: string): string {
  return join(process.env['TOCSIN_CHECKOUT'] ?? '.', path);
}
