import type { DecodeContext, Decoder, Shape } from '@tocsin/config/decode';
import type { YamlPlace } from '@tocsin/config/yaml-document';
import type { HttpConfig } from '@tocsin/http/client/http-config';
import { httpConfig } from '@tocsin/http/client/http-config.schema';
import { isMap, Pair, YAMLMap } from 'yaml';

/** Keys of an `http_config` that are inlined among other settings. Source: prometheus/common
 *  `config.HTTPClientConfig`. */
const HTTP_KEYS: ReadonlySet<string | null> = new Set([
  ...['basic_auth', 'authorization', 'oauth2', 'bearer_token', 'bearer_token_file', 'tls_config', 'follow_redirects'],
  ...['enable_http2', 'proxy_url', 'no_proxy', 'proxy_from_environment', 'proxy_connect_header', 'http_headers'],
]);

/** Adds inlined HTTP client settings to an object, as `http`. */
export function withInlineHttp<T extends object>(own: Decoder<T>): Decoder<T & { http: HttpConfig }> {
  return {
    typeName: own.typeName,
    ...bothShapes(own.shape, httpConfig.shape),
    decode: (place, context) => {
      if (place.node !== null && !isMap(place.node)) {
        own.decode(place, context);
        return undefined;
      }
      const isHttp = (key: string | null): boolean => HTTP_KEYS.has(key);
      const value = own.decode(
        part(place, context, (key) => !isHttp(key)),
        context,
      );
      const http = httpConfig.decode(part(place, context, isHttp), context);
      return value && http && { ...value, http };
    },
  };
}

function bothShapes(own: Shape | undefined, http: Shape | undefined): { shape?: Shape } {
  if (own?.kind !== 'object' || http?.kind !== 'object') return {};
  return { shape: { kind: 'object', fields: { ...own.fields, ...http.fields } } };
}

/** The map with only some of its entries, including merged ones. */
function part(place: YamlPlace, context: DecodeContext, isWanted: (key: string | null) => boolean): YamlPlace {
  const map = new YAMLMap();
  if (!isMap(place.node)) return place;
  for (const { key, keyNode, value } of context.document.entries(place.node, place.path)) {
    if (isWanted(key)) map.items.push(new Pair(keyNode, value.node));
  }
  map.range = place.node.range ?? null;
  return { ...place, node: map };
}
