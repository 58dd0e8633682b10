import { any, type Decoder, shapeOf } from '@tocsin/config/decode';
import { fnv1a64Hex } from '@tocsin/labels/fingerprint';

/** Adds a hash of a section, with which a reload finds out whether it has changed. Comparing decoded values would miss
 *  changes of secrets. `inherited`: settings from elsewhere that it depends on. */
export function withRevision<T extends object>(
  of: Decoder<T>,
  inherited: unknown = null,
): Decoder<T & { readonly revision: string }> {
  return {
    typeName: of.typeName,
    ...shapeOf(of),
    decode: (place, context) => {
      const value = of.decode(place, context);
      const revision = (): string => fnv1a64Hex(JSON.stringify([any.decode(place, context), inherited]));
      return value && { ...value, revision: revision() };
    },
  };
}
