import { gunzipSync } from 'node:zlib';
import type { Sliced } from '@tocsin/common/time/slices';
import { isMap, isScalar, isSeq } from 'yaml';
import { decodeFileText } from './file-text';
import { parseYamlDocuments } from './parse-yaml';
import { readPlacedValue, printJsonWithOffsets } from './placed-value';
import {
  getSourceText,
  type InvalidYaml,
  type Position,
  type YamlDocument,
  type YamlFinding,
  type YamlLocation,
} from './yaml-document';

/** A Kubernetes resource in a YAML file. */
export interface Manifest {
  readonly kind: string;
  readonly name: string;
  /** Empty if the file does not name one. */
  readonly namespace: string;
  readonly document: YamlDocument;
  readonly place: YamlLocation;
}

/** A configuration or rule text found in a file, or the errors that made it unreadable. */
export type ExtractedConfigText = {
  /** Resource and key, such as `Secret monitoring/main, alertmanager.yaml`. Empty for the whole file. */
  readonly name: string;
} & (ReadableText | InvalidYaml);

/** A text that was successfully extracted from a file. */
export interface ReadableText {
  readonly ok: true;
  readonly text: string;
  /** Maps a position in the text to its position in the file. Absent if the two are the same. */
  readonly inFile?: (at: Position) => Position;
  /** Notes about what could not be checked, such as values that come from other resources. */
  readonly notes?: readonly YamlFinding[];
  /** Whether the text is an incomplete configuration that other Kubernetes resources add to. Defaults to false. */
  readonly isPart?: boolean;
  /** The texts of all files in the same Secret or ConfigMap, by key. Default: none. */
  readonly siblings?: ReadonlyMap<string, string>;
}

/**
 * Extracts the configuration or rule texts from a file. If the file consists of Kubernetes manifests, these are the
 * texts that `take` finds in them; otherwise, the result is the whole file.
 */
export function* extractTexts(
  text: string,
  take: (manifest: Manifest) => ExtractedConfigText[],
): Sliced<readonly ExtractedConfigText[]> {
  const manifests = yield* parseManifests(text);
  if (manifests === null) return [{ name: '', ok: true, text }];
  const texts: ExtractedConfigText[] = [];
  for (const manifest of manifests) {
    yield;
    texts.push(...take(manifest));
  }
  return texts;
}

/** Almost every manifest has an `apiVersion` key, and no configuration or rule file does. */
const API_VERSION = /(?:^|[{,])[ \t-]*["']?apiVersion["']?[ \t]*:/m;

/** Parses the manifests in a text. Returns null if the YAML is invalid or any document is not a manifest. */
function* parseManifests(text: string): Sliced<Manifest[] | null> {
  if (!API_VERSION.test(text)) return null;
  const manifests: Manifest[] = [];
  for (const parsed of yield* parseYamlDocuments(text, { allowsManifest: true })) {
    if (!parsed.ok) return null;
    const { document } = parsed;
    if (document.root.node === null) continue;
    if (!isMap(document.root.node) || document.textAt(document.root, 'kind') === '') return null;
    manifests.push(...listResources(document, document.root, ''));
  }
  return manifests;
}

/**
 * Returns the resource at `place`, or its items if it is a list. `ofList` is the default kind for items of a typed
 * list.
 */
function listResources(document: YamlDocument, place: YamlLocation, ofList: string): Manifest[] {
  const kind = document.textAt(place, 'kind') || ofList;
  const items = document.at(place, 'items');
  if (kind.endsWith('List') && isSeq(items?.node)) {
    const itemKind = kind.slice(0, -'List'.length);
    return document.items(items.node, items.path).flatMap((item) => listResources(document, item, itemKind));
  }
  const name = document.textAt(place, 'metadata', 'name');
  return [{ kind, name, namespace: document.textAt(place, 'metadata', 'namespace'), document, place }];
}

/** Returns `NAMESPACE/NAME`, or only the name if the manifest has no namespace. */
export function formatResourceName({ namespace, name }: Manifest): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}

/** Returns the texts of the files in a ConfigMap or Secret, by key. Binary files are left out. */
export function readFilesInManifest(manifest: Manifest): Map<string, string> {
  const textsByKey = new Map<string, string>();
  const keyStart = `${manifest.kind} ${formatResourceName(manifest)}, `.length;
  for (const file of extractManifestFiles(manifest, () => true)) {
    if (file.ok) textsByKey.set(file.name.slice(keyStart), file.text);
  }
  return textsByKey;
}

/** Returns the wanted files in a ConfigMap or Secret, decoding base64 and gzip where needed. */
export function extractManifestFiles(
  manifest: Manifest,
  isWanted: (key: string, text: string) => boolean,
): ExtractedConfigText[] {
  const { document, place } = manifest;
  return ['data', 'stringData', 'binaryData'].flatMap((section) => {
    const entries = document.entriesAt(place, section);
    const isEncoded = section === 'binaryData' || (section === 'data' && manifest.kind === 'Secret');
    return entries.flatMap(({ key, value }) => {
      if (key === null || !isScalar(value.node)) return [];
      const written = getSourceText(value.node);
      const text = isEncoded ? decodeBase64Text(written) : written;
      // Skip unwanted files before reporting errors, because a Secret may also hold binary files such as certificates.
      if (!isWanted(key, text ?? written)) return [];
      const name = `${manifest.kind} ${formatResourceName(manifest)}, ${key}`;
      if (text === null) return { name, ok: false, findings: [document.finding(value.path, notEncoded(key, written))] };
      const inFile = isEncoded
        ? mapEncodedPositions(document, value, key)
        : mapPlainPositions(document, value, key, text);
      return { name, ok: true, text, inFile };
    });
  });
}

/** The largest size to decompress. Kubernetes itself stores at most 1.5 MB per resource. */
const MAX_BYTES = 64 * 1024 * 1024;

const BASE64 = /^[A-Za-z0-9+/=\s]*$/;

/** Decodes base64, and gzip if present. Returns null if the result is not text. */
function decodeBase64Text(base64: string): string | null {
  if (!BASE64.test(base64)) return null;
  const bytes = Buffer.from(base64, 'base64');
  try {
    const isCompressed = bytes[0] === 0x1f && bytes[1] === 0x8b;
    return decodeFileText(isCompressed ? gunzipSync(bytes, { maxOutputLength: MAX_BYTES }) : bytes);
  } catch {
    return null;
  }
}

function notEncoded(key: string, written: string): string {
  return BASE64.test(written)
    ? `${key} is neither text nor gzip-compressed text`
    : `${key} is not encoded with base64: write plain text below "stringData"`;
}

/** Returns a manifest's `spec` as a YAML text of its own, with positions that map back to the file. */
export function extractManifestSpec(manifest: Manifest): ExtractedConfigText {
  const { document, place } = manifest;
  const name = `${manifest.kind} ${formatResourceName(manifest)}`;
  const part = document.at(place, 'spec');
  if (part === undefined) return { name, ok: false, findings: [document.finding(place.path, 'missing field "spec"')] };
  if (document.hasOuterAlias(part)) {
    const { text, offsetAt } = printJsonWithOffsets(readPlacedValue(document, part));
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

/** Maps all positions to the start of the encoded value, and describes the line within the decoded text. */
function mapEncodedPositions(document: YamlDocument, { offset }: YamlLocation, key: string): InFile {
  return ({ line }) => ({ ...document.position(offset), inText: `line ${line} of ${key}` });
}

function mapPlainPositions(document: YamlDocument, value: YamlLocation, key: string, text: string): InFile {
  const { node, offset } = value;
  const written = document.writtenAt(value);
  if (isScalar(node) && node.type === 'BLOCK_LITERAL')
    return mapBlockPositions(document.position(offset).line, written, text);
  const offsets = isScalar(node) && node.type === 'QUOTE_DOUBLE' ? quotedOffsets(written) : [];
  if (offsets.length !== text.length) return mapEncodedPositions(document, value, key);
  const lineStarts = [0, ...Array.from(text.matchAll(/\n/g), ({ index }) => index + 1)];
  return ({ line, column }) => {
    const at = (lineStarts[line - 1] ?? text.length) + column - 1;
    return document.position(offset + (offsets[at] ?? written.length - 1));
  };
}

/** Maps the positions in a `|` block scalar, whose text starts on the line after the `|`. */
function mapBlockPositions(startLine: number, written: string, text: string): InFile {
  const lines = text.split('\n');
  const first = lines.findIndex((line) => line !== '');
  const writtenLine = written.split('\n')[first + 1]?.replace(/\r$/, '') ?? '';
  const indentation = writtenLine.length - (lines[first]?.length ?? 0);
  return ({ line, column }) => ({ line: startLine + line, column: column + indentation });
}

/** Lengths of escape sequences that are longer than two characters. */
const ESCAPE_LENGTHS: Readonly<Record<string, number>> = { x: 4, u: 6, U: 10 };
const BLANKS = /[ \t\r\n]*/y;

/** Returns the source offset of each character of a double-quoted string. */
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
    // An escaped line break continues the line. Any other becomes a space, or one newline per empty line, and the
    // whitespace around it is dropped.
    if (!isEscape) {
      while (/[ \t]/.test(written[offsets.at(-1) ?? 0] ?? '')) offsets.pop();
      const breaks = blanks.split('\n').length - 1;
      for (let count = Math.max(1, breaks - 1); count > 0; count--) offsets.push(at);
    }
    at += Number(isEscape) + blanks.length;
  }
  return offsets;
}
