import { type Decoder, getFieldDecoders, list, object, string, withDefault } from '@tocsin/config/decode';
import type { MatcherOptions } from '../../routing/matchers.schema';
import { configDecoder } from '../notifier-config.schema';

/** Describes the extensions file, only for generating its JSON Schema. `addExtensions` does the actual reading. */
export function createExtensionsDecoder(options: MatcherOptions): Decoder<unknown> {
  const { route, receivers, ...others } = getFieldDecoders(configDecoder(options));
  const ofReceiver = Object.entries(getFieldDecoders(receivers)).map(([key, field]): [string, Decoder<unknown>] => {
    if (!key.endsWith('_configs')) return [key, field];
    // Settings of integrations apply to all entries of the list.
    const settings = withoutRequired(getFieldDecoders(field));
    const orNew = withDefault({ ...settings, shape: { kind: 'one of', of: [settings, field] } }, null);
    return [key, field.isTocsinOnly ? orNew : settings];
  });
  const ofRoute = Object.entries(getFieldDecoders(route)).filter(
    ([key]) => !['match', 'match_re', 'routes'].includes(key),
  );
  return withoutRequired({
    ...others,
    receivers: list(object({ ...Object.fromEntries(ofReceiver), name: string })),
    routes: list(object({ ...Object.fromEntries(ofRoute), receiver: string })),
  });
}

function withoutRequired(fields: ReturnType<typeof getFieldDecoders>): Decoder<unknown> {
  const optional = Object.entries(fields).map(([key, field]) => [key, withDefault(field, null)] as const);
  return withDefault(object(Object.fromEntries(optional)), null);
}
