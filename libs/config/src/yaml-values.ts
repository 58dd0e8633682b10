import { isMap, isScalar, isSeq } from 'yaml';
import { quote } from '@tocsin/go/text/quote';
import { sourceText, type YamlDocument, type YamlFinding, type YamlPath, type YamlPlace } from './yaml-document';

/** A document as plain values. */
export interface YamlValues {
  /** Maps, lists, null and strings: all other values are their source text, such as `1.50`. */
  readonly value: unknown;
  /** Errors about repeated keys, and keys that are not strings. */
  readonly findings: readonly YamlFinding[];
  /** An error at the key or list element with this path. If it does not exist, at the closest parent. */
  finding(path: YamlPath, message: string): YamlFinding;
}

/** Reads a document in which all scalars are strings. */
export function yamlValues(document: YamlDocument): YamlValues {
  const offsets = new Map<string, number>();
  const findings: YamlFinding[] = [];
  const at = (offset: number, path: YamlPath, message: string): YamlFinding => ({
    ...document.position(offset),
    path,
    message,
  });

  const read = ({ node, path }: YamlPlace): unknown => {
    if (isScalar(node)) return sourceText(node);
    if (isSeq(node)) {
      return document.items(node, path).map((item) => {
        offsets.set(JSON.stringify(item.path), item.offset);
        return read(item);
      });
    }
    if (!isMap(node)) return null;
    const entries = new Map<string, unknown>();
    for (const { key, keyOffset, value } of document.entries(node, path)) {
      if (key === null) {
        findings.push(at(keyOffset, path, 'expected a string as key'));
        continue;
      }
      if (entries.has(key)) findings.push(at(keyOffset, value.path, `key ${quote(key)} is repeated`));
      offsets.set(JSON.stringify(value.path), keyOffset);
      entries.set(key, read(value));
    }
    return Object.fromEntries(entries);
  };

  const value = read(document.root);
  return {
    value,
    findings,
    finding: (path, message) => {
      let known = path;
      while (known.length > 0 && !offsets.has(JSON.stringify(known))) known = known.slice(0, -1);
      return at(offsets.get(JSON.stringify(known)) ?? document.root.offset, path, message);
    },
  };
}
