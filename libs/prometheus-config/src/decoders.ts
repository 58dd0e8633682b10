import {
  any,
  type DecodeContext,
  type Decoder,
  getFieldDecoders,
  notSupportedYet,
  copyShape,
} from '@tocsin/config/decode';
import type { YamlDocument, YamlFinding, YamlLocation } from '@tocsin/config/yaml-document';
import type { HttpConfig } from '@tocsin/http/client/http-config';
import { httpConfig } from '@tocsin/http/client/http-config.schema';
import { fnv1a64Hex } from '@tocsin/labels/fingerprint';
import { isMap, Pair, YAMLMap } from 'yaml';

/** Adds inlined HTTP client settings to an object, as `http`. */
export function withInlineHttp<T extends object>(own: Decoder<T>): Decoder<T & { http: HttpConfig }> {
  return {
    shape: { kind: 'object', fields: { ...getFieldDecoders(own), ...getFieldDecoders(httpConfig) } },
    decode: (place, context) => {
      if (place.node !== null && !isMap(place.node)) {
        own.decode(place, context);
        return undefined;
      }
      const isHttp = (key: string | null): boolean => Object.hasOwn(getFieldDecoders(httpConfig), key ?? '');
      const value = own.decode(
        part(place, context, (key) => !isHttp(key)),
        context,
      );
      const http = httpConfig.decode(part(place, context, isHttp), context);
      return value && http && { ...value, http };
    },
  };
}

/** Returns a copy of a map node with only the wanted entries, including those from merge keys. */
function part(place: YamlLocation, context: DecodeContext, isWanted: (key: string | null) => boolean): YamlLocation {
  const map = new YAMLMap();
  if (!isMap(place.node)) return place;
  for (const { key, keyNode, value } of context.document.entries(place.node, place.path)) {
    if (isWanted(key)) map.items.push(new Pair(keyNode, value.node));
  }
  map.range = place.node.range ?? null;
  return { ...place, node: map };
}

/**
 * Adds `revision`, a hash of the section that tells a reload whether it has changed. Comparing decoded values would
 * miss changed secrets. `inherited` holds outside settings that the section depends on.
 */
export function withRevision<T extends object>(
  of: Decoder<T>,
  inherited: unknown = null,
): Decoder<T & { readonly revision: string }> {
  return {
    ...copyShape(of),
    decode: (place, context) => {
      const value = of.decode(place, context);
      const revision = (): string => fnv1a64Hex(JSON.stringify([any.decode(place, context), inherited]));
      return value && { ...value, revision: revision() };
    },
  };
}

/** A setting that Prometheus has and Tocsin does not support yet: decodes to a warning with its place in the file. */
export function unsupported(
  name: string,
  consequence = 'and has no effect',
  of: Decoder<unknown> = any,
): Decoder<readonly YamlFinding[]> {
  return {
    ...copyShape(of),
    decode: (place, context) => {
      const value = of.decode(place, context);
      if (!value || (Array.isArray(value) && value.length === 0)) return [];
      const message = `${notSupportedYet(name)} ${consequence}`;
      return [toFinding(context.document, place, message)];
    },
    absent: () => [],
  };
}

/** Returns a finding about the value at a place. */
export function toFinding(document: YamlDocument, { offset, path }: YamlLocation, message: string): YamlFinding {
  return { ...document.position(offset), path, message };
}
