import { type Decoder, list, object, string, withDefault } from '@tocsin/config/decode';
import { tocsinKinds } from '../receivers/integration-kinds';
import { sectionOf } from '../receivers/receiver.schema';
import type { MatcherOptions } from '../routing/matchers.schema';
import { configDecoder } from './notifier-config.schema';

type Fields = Readonly<Record<string, Decoder<unknown>>>;

/** The form of the file with extensions, for its JSON Schema. `addExtensions` reads the file. */
export function extensionsForm(options: MatcherOptions): Decoder<unknown> {
  const { route, receivers, ...others } = fieldsOf(configDecoder(options));
  const ofReceiver = Object.entries(fieldsOf(receivers)).map(([key, field]): [string, Decoder<unknown>] => {
    if (!key.endsWith('_configs')) return [key, field];
    // Settings of integrations apply to all entries of the list.
    const settings = withoutRequired(fieldsOf(field));
    const canBeAdded = tocsinKinds.some((kind) => sectionOf(kind) === key);
    return [
      key,
      canBeAdded ? withDefault({ ...settings, shape: { kind: 'one of', of: [settings, field] } }, null) : settings,
    ];
  });
  const ofRoute = Object.entries(fieldsOf(route)).filter(([key]) => !['match', 'match_re', 'routes'].includes(key));
  return withoutRequired({
    ...others,
    receivers: list(object({ ...Object.fromEntries(ofReceiver), name: string }, '')),
    routes: list(object({ ...Object.fromEntries(ofRoute), receiver: string }, '')),
  });
}

/** The fields of an object, or of the objects in a list. */
function fieldsOf(decoder: Decoder<unknown> | undefined): Fields {
  const shape = decoder?.shape;
  if (shape?.kind === 'object') return shape.fields;
  if (shape?.kind === 'list') return fieldsOf(shape.of);
  return shape?.kind === 'later' ? fieldsOf(shape.of()) : {};
}

function withoutRequired(fields: Fields): Decoder<unknown> {
  const optional = Object.entries(fields).map(([key, field]) => [key, withDefault(field, null)] as const);
  return withDefault(object(Object.fromEntries(optional), ''), null);
}
