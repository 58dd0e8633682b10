import type { Sliced } from '@tocsin/common/time/slices';
import { isMap, isSeq } from 'yaml';
import type { DecodeContext, Decoder } from './decode';
import type { YamlLocation } from './yaml-document';

/** Parts of a document with fewer characters than this are decoded without yielding. */
const SHORT = 4_000;

/**
 * Decodes a YAML document without blocking the event loop for long. It first decodes and caches each long list,
 * yielding after every item, so that the final synchronous decode only has to look those lists up.
 */
export function* decodeInSlices<T>(decoder: Decoder<T>, context: DecodeContext): Sliced<T | undefined> {
  yield* decodeLists(decoder, context.document.root, context);
  return decoder.decode(context.document.root, context);
}

function* decodeLists(decoder: Decoder<unknown>, place: YamlLocation, context: DecodeContext): Sliced<void> {
  const { node, offset, path } = place;
  const [start = 0, end = 0] = node?.range ?? [];
  // Skip short values, and aliases (whose offset differs from the node's): their lists are cached at the anchor.
  if (end - start < SHORT || start !== offset) return;
  const shape = decoder.shape?.kind === 'later' ? decoder.shape.of().shape : decoder.shape;
  if (shape?.kind === 'object' && isMap(node)) {
    const entries = context.document.entries(node, path);
    for (const [key, field] of Object.entries(shape.fields)) {
      const entry = entries.find((one) => one.key === key);
      if (entry !== undefined) yield* decodeLists(field, entry.value, context);
    }
  }
  if (shape?.kind !== 'list' || !isSeq(node)) return;
  const { of } = shape;
  const before = context.count;
  const values: unknown[] = [];
  for (const item of context.document.items(node, path)) {
    yield* decodeLists(of, item, context);
    values.push(of.decode(item, context));
    yield;
  }
  context.keepList(node, { of, path, values, errors: context.count - before });
}
