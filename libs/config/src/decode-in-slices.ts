import type { Sliced } from '@tocsin/common/time/slices';
import { isMap, isSeq } from 'yaml';
import type { DecodeContext, Decoder } from './decode';
import type { YamlPlace } from './yaml-document';

/** Shorter parts of a document are decoded at once, characters. */
const SHORT = 4_000;

/** Decodes the root of a document in slices: the lists in it first, the innermost before the others. */
export function* decodeInSlices<T>(decoder: Decoder<T>, context: DecodeContext): Sliced<T | undefined> {
  yield* decodeLists(decoder, context.document.root, context);
  return decoder.decode(context.document.root, context);
}

function* decodeLists(decoder: Decoder<unknown>, place: YamlPlace, context: DecodeContext): Sliced<void> {
  const { node, offset, path } = place;
  const [start = 0, end = 0] = node?.range ?? [];
  // A value behind an alias is decoded in advance for its anchor only.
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
