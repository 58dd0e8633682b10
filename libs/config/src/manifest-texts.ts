import { isMap, isScalar } from 'yaml';
import { gunzipSync } from 'node:zlib';
import { fileText } from './file-text';
import { type Manifest, resourceName, type TextInFile } from './manifests';
import { placedIn, printPlaced } from './placed-value';
import { type Position, sourceText, type YamlDocument, type YamlPlace } from './yaml-document';

/** The files in a ConfigMap or Secret. Those compressed with gzip are unpacked. */
export function filesInManifest(manifest: Manifest, isWanted: (key: string, text: string) => boolean): TextInFile[] {
  const { document, place } = manifest;
  return ['data', 'stringData', 'binaryData'].flatMap((section) => {
    const files = document.at(place, section);
    const entries = isMap(files?.node) ? document.entries(files.node, files.path) : [];
    const isEncoded = section === 'binaryData' || (section === 'data' && manifest.kind === 'Secret');
    return entries.flatMap(({ key, value }) => {
      if (key === null || !isScalar(value.node)) return [];
      const written = sourceText(value.node);
      const text = isEncoded ? decoded(written) : written;
      // Other files, such as certificates, do not have to be text.
      if (!isWanted(key, text ?? written)) return [];
      const name = `${manifest.kind} ${resourceName(manifest)}, ${key}`;
      if (text === null) return { name, ok: false, findings: [document.finding(value.path, notEncoded(key, written))] };
      const inFile = isEncoded ? inEncodedText(document, value, key) : inPlainText(document, value, key, text);
      return { name, ok: true, text, inFile };
    });
  });
}

/** Longer texts are not unpacked. Kubernetes limits what it stores to 1.5 MB. */
const MAX_BYTES = 64 * 1024 * 1024;

const BASE64 = /^[A-Za-z0-9+/=\s]*$/;

/** Null if it is no text. */
function decoded(base64: string): string | null {
  if (!BASE64.test(base64)) return null;
  const bytes = Buffer.from(base64, 'base64');
  try {
    const isCompressed = bytes[0] === 0x1f && bytes[1] === 0x8b;
    return fileText(isCompressed ? gunzipSync(bytes, { maxOutputLength: MAX_BYTES }) : bytes);
  } catch {
    return null;
  }
}

function notEncoded(key: string, written: string): string {
  return BASE64.test(written)
    ? `${key} is not a text, also not one compressed with gzip`
    : `${key} is not encoded with base64: write plain text below "stringData"`;
}

/** What is below `spec`, as a text. */
export function specOfManifest(manifest: Manifest): TextInFile {
  const { document, place } = manifest;
  const name = `${manifest.kind} ${resourceName(manifest)}`;
  const part = document.at(place, 'spec');
  if (part === undefined) return { name, ok: false, findings: [document.finding(place.path, 'missing field "spec"')] };
  if (document.hasOuterAlias(part)) {
    const { text, offsetAt } = printPlaced(placedIn(document, part));
    return { name, ok: true, text, inFile: (at) => document.position(offsetAt(at)) };
  }
  const start = document.position(part.offset);
  const indentation = start.column - 1;
  const [first = '', ...others] = document.writtenAt(part).split('\n');
  const removed = others.map((line) => Math.min(indentation, line.length - line.trimStart().length));
  return {
    name,
    ok: true,
    text: [first, ...others.map((line, at) => line.slice(removed[at]))].join('\n'),
    inFile: ({ line, column }) => ({
      line: start.line + line - 1,
      column: column + (line === 1 ? indentation : (removed[line - 2] ?? 0)),
    }),
  };
}

type InFile = (at: Position) => Position;

/** An encoded text has no positions in the file: the text that is named helps to find the line. */
function inEncodedText(document: YamlDocument, { offset }: YamlPlace, key: string): InFile {
  return ({ line }) => ({ ...document.position(offset), inText: `line ${line} of ${key}` });
}

function inPlainText(document: YamlDocument, value: YamlPlace, key: string, text: string): InFile {
  const { node, offset } = value;
  const written = document.writtenAt(value);
  if (isScalar(node) && node.type === 'BLOCK_LITERAL') return inBlock(document.position(offset).line, written, text);
  const offsets = isScalar(node) && node.type === 'QUOTE_DOUBLE' ? quotedOffsets(written) : [];
  if (offsets.length !== text.length) return inEncodedText(document, value, key);
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  return ({ line, column }) => {
    const at = (lineStarts[line - 1] ?? text.length) + column - 1;
    return document.position(offset + (offsets[at] ?? written.length - 1));
  };
}

/** Positions in a text behind `|`, which begins in the line after it. */
function inBlock(startLine: number, written: string, text: string): InFile {
  const lines = text.split('\n');
  const first = lines.findIndex((line) => line !== '');
  const writtenLine = written.split('\n')[first + 1]?.replace(/\r$/, '') ?? '';
  const indentation = writtenLine.length - (lines[first]?.length ?? 0);
  return ({ line, column }) => ({ line: startLine + line, column: column + indentation });
}

/** Lengths of escape sequences that are longer than two characters. */
const ESCAPE_LENGTHS: Readonly<Record<string, number>> = { x: 4, u: 6, U: 10 };
const BLANKS = /[ \t\r\n]*/y;

/** Where each character of a text in double quotes is written. */
function quotedOffsets(written: string): number[] {
  const offsets: number[] = [];
  const blanksAt = (at: number): string => {
    BLANKS.lastIndex = at;
    return BLANKS.exec(written)?.[0] ?? '';
  };
  for (let at = 1; at < written.length - 1;) {
    const isEscape = written[at] === '\\';
    const isBreak = /[\r\n]/.test(written[at + Number(isEscape)] ?? '');
    if (!isBreak) {
      offsets.push(at);
      at += isEscape ? (ESCAPE_LENGTHS[written[at + 1] ?? ''] ?? 2) : 1;
      continue;
    }
    const blanks = blanksAt(at + Number(isEscape));
    // An escaped line break continues the line. Others are a space, or as many line breaks as there are empty lines; blanks around
    // them do not count.
    if (!isEscape) {
      while (/[ \t]/.test(written[offsets.at(-1) ?? 0] ?? '')) offsets.pop();
      const breaks = blanks.split('\n').length - 1;
      for (let count = Math.max(1, breaks - 1); count > 0; count--) offsets.push(at);
    }
    at += Number(isEscape) + blanks.length;
  }
  return offsets;
}
