import type { Sliced } from '@tocsin/common/time/slices';
import { isMap, isSeq } from 'yaml';
import type { DecodeContext, Decoder } from './decode';
import type { YamlLocation } from './yaml-document';

/** Parts of a document with fewer characters than this are decoded without yielding. */
const SHORT = 4_000;

/** Decodes a document, yielding after each item of a long list. Lists are decoded in advance, innermost first. */
export function* decodeInSlices<T>(decoder: Decoder<T>, context: DecodeContext): Sliced<T | undefined> {
  yield* decodeLists(decoder, context.document.root, context);
  return decoder.decode(context.document.root, context);
}

function* decodeLists(decoder: Decoder<unknown>, place: YamlLocation, context: DecodeContext): Sliced<void> {
  const { node, offset, path } = place;
  const [start = 0, end = 0] = node?.range ?? [];
  // An aliased value is decoded in advance only where its anchor is defined.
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
