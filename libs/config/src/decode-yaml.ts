import { decodeDocument, type Decoder, type DecodeResult } from './decode';
import { parseYaml } from './parse-yaml';

/** Parses and decodes a text, and returns either the typed value or all of its errors. */
export function decodeYaml<T>(text: string, decoder: Decoder<T>): DecodeResult<T> {
  const parsed = parseYaml(text);
  return parsed.ok ? decodeDocument(parsed.document, decoder) : parsed;
}
