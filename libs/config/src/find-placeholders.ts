import type { Sliced } from '@tocsin/common/time/slices';
import { quote } from '@tocsin/go/text/quote';
import { isScalar } from 'yaml';
import type { Decoder } from './decode';
import { VARIABLE_NOT_REPLACED } from './variables';
import { getSourceText, type YamlDocument, type YamlFinding, type YamlNode, type YamlLocation } from './yaml-document';

/**
 * Whether to report a leftover `${NAME}` in a value as a mistake. A secret that is just `$NAME`, without braces, is
 * reported either way, because Tocsin never expands that form.
 */
type Unreplaced = 'everywhere' | 'nowhere';

/**
 * Finds secrets that still hold a placeholder such as `<your-token>` or `changeme`, unexpanded variables, and values
 * that YAML reads as comments. The messages never contain secrets.
 */
export function* findPlaceholders(
  decoder: Decoder<unknown>,
  document: YamlDocument,
  variables: Unreplaced,
): Sliced<YamlFinding[]> {
  // Keyed by YAML node, so that a value that several aliases refer to is reported only once.
  const found = new Map<YamlNode | number, YamlFinding>();
  for (const { place, isText, isSecret } of walkScalars(decoder, document.root, document)) {
    if (!isText) continue;
    yield;
    const { node, offset, path } = place;
    const message = isScalar(node)
      ? findMistake(getSourceText(node), isSecret, variables)
      : IS_COMMENT.test(document.lineFrom(offset))
        ? 'is empty, because # begins a comment: put the text in quotes'
        : null;
    if (message === null || found.has(node ?? offset)) continue;
    const key = path.findLast((step) => typeof step === 'string') ?? '';
    found.set(node ?? offset, { ...document.position(offset), path, message: `${quote(String(key))} ${message}` });
  }
  return [...found.values()];
}

/**
 * Matches a value that became a comment by accident, as in `channel: #alerts`. Real comments have a space after `#`.
 */
const IS_COMMENT = /^[^\s:#]+:[ \t]+#[^\s#]/;

function findMistake(text: string, isSecret: boolean, variables: Unreplaced): string | null {
  const isMistake = variables === 'everywhere';
  const [reference] =
    (isMistake ? /\$\{[A-Za-z_]\w*\}/.exec(text) : null) ?? (isSecret ? /^\$[A-Z][A-Z\d_]+$/.exec(text) : null) ?? [];
  if (reference !== undefined) return `contains ${reference}: ${VARIABLE_NOT_REPLACED}`;
  return isSecret && isPlaceholder(text) ? 'is a placeholder: write the real value' : null;
}

interface KnownScalar {
  readonly place: YamlLocation;
  readonly isText: boolean;
  readonly isSecret: boolean;
}

/** Yields the scalars that a decoder would read, skipping settings that accept any value. */
export function* walkScalars(
  { shape, hides }: Decoder<unknown>,
  place: YamlLocation,
  document: YamlDocument,
  isSecret = false,
): Generator<KnownScalar> {
  const { node } = place;
  const isHidden = isSecret || hides === true;
  switch (shape?.kind) {
    case undefined:
      return;
    case 'later':
      return yield* walkScalars(shape.of(), place, document, isHidden);
    case 'one of':
      for (const one of shape.of) yield* walkScalars(one, place, document, isHidden);
      return;
    case 'list':
      for (const item of document.itemsAt(place)) yield* walkScalars(shape.of, item, document, isHidden);
      return;
    case 'map':
      for (const { value } of document.entriesAt(place)) yield* walkScalars(shape.of, value, document, isHidden);
      return;
    case 'object':
      for (const { key, value } of document.entriesAt(place)) {
        const field = key === null ? undefined : shape.fields[key];
        if (field !== undefined) yield* walkScalars(field, value, document, isHidden);
      }
      return;
    default:
      if (isScalar(node) || node === null) yield { place, isText: shape?.kind === 'text', isSecret: isHidden };
  }
}

/** Matches the placeholders that examples use in place of a secret. */
const PLACEHOLDER =
  /^(?:<[^<>]+>|x{3,}|\*{3,}|\.{3}|(?:change|replace)[-_ ]?(?:me|this|it)|(?:replace|insert|enter)[-_ ].+|todo|fixme|.+[-_ ]to[-_ ]replace|your?|your[-_ ].+|your(?:password|pass|token|key|secret))$/i;

function isPlaceholder(text: string): boolean {
  // As in xoxb-1234-xxxxxxxx and T00000000/B00000000/XXXXXXXX.
  if (/x{6}/i.test(text)) return true;
  const [, path] = /^https?:\/\/[^/]+\/(.*)$/i.exec(text) ?? [];
  return path === undefined ? PLACEHOLDER.test(text) : path.split(/[/?&=]/).some((part) => PLACEHOLDER.test(part));
}
