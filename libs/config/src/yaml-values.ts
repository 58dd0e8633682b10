import { isMap, isScalar, isSeq } from 'yaml';
import { quote } from '@tocsin/go/text/quote';
import { getSourceText, type YamlDocument, type YamlFinding, type YamlPath, type YamlLocation } from './yaml-document';

/** A document as plain values. */
interface YamlValues {
  /** The document as objects, arrays, null, and strings. Every other scalar becomes its source text, such as `1.50`. */
  readonly value: unknown;
  /** Errors about repeated keys, and keys that are not strings. */
  readonly findings: readonly YamlFinding[];
  /** Creates a finding at the key or list item with this path, or at its closest existing ancestor. */
  finding(path: YamlPath, message: string): YamlFinding;
}

/** Converts a document into plain values, reading every scalar as a string. */
export function toYamlValues(document: YamlDocument): YamlValues {
  const findings: YamlFinding[] = [];

  const read = ({ node, path }: YamlLocation): unknown => {
    if (isScalar(node)) return getSourceText(node);
    if (isSeq(node)) return document.items(node, path).map(read);
    if (!isMap(node)) return null;
    const entries = new Map<string, unknown>();
    for (const { key, keyOffset, value } of document.entries(node, path)) {
      if (key === null) {
        findings.push(document.findingAt({ offset: keyOffset, path }, 'expected a string as key'));
        continue;
      }
      if (entries.has(key))
        findings.push(document.findingAt({ offset: keyOffset, path: value.path }, `key ${quote(key)} is repeated`));
      entries.set(key, read(value));
    }
    return Object.fromEntries(entries);
  };

  const finding = (path: YamlPath, message: string): YamlFinding => {
    const place = document.findClosest(path);
    const siblings = document.entriesAt(document.findClosest(place.path.slice(0, -1)));
    const offset = siblings.find(({ key }) => key === place.path.at(-1))?.keyOffset ?? place.offset;
    return document.findingAt({ offset, path }, message);
  };
  return { value: read(document.root), findings, finding };
}
