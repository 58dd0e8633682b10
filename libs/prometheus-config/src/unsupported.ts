import { any, type Decoder, notSupportedYet, shapeOf } from '@tocsin/config/decode';
import type { YamlFinding } from '@tocsin/config/yaml-document';

/** A setting that Prometheus has and Tocsin does not support yet: decodes to a warning with its place in the file. */
export function unsupported(name: string, consequence = 'and has no effect'): Decoder<readonly YamlFinding[]> {
  return {
    typeName: any.typeName,
    decode: (place, context) => {
      const value = any.decode(place, context);
      if (value === null || (Array.isArray(value) && value.length === 0)) return [];
      const message = `${notSupportedYet(name)} ${consequence}`;
      return [{ ...context.document.position(place.offset), path: place.path, message }];
    },
    absent: () => [],
  };
}

/** What follows from a setting that Tocsin cannot scrape with. `warning`: it is not known whether it will scrape. */
export type Refusal = 'error' | 'warning';

/** Such a setting. It decodes to warnings. */
export function refused(
  name: string,
  refusal: Refusal,
  advice: string,
  of: Decoder<unknown> = any,
): Decoder<readonly YamlFinding[]> {
  return {
    typeName: of.typeName,
    ...shapeOf(of),
    decode: (place, context) => {
      const value = of.decode(place, context);
      if (value === undefined) return undefined;
      if (value === null || value === false || (Array.isArray(value) && value.length === 0)) return [];
      if (refusal === 'error') return context.report(place.offset, place.path, `${notSupportedYet(name)}: ${advice}`);
      const message = `${notSupportedYet(name)}: it starts with this file only if it does not scrape (--datasource.url)`;
      return [{ ...context.document.position(place.offset), path: place.path, message }];
    },
    absent: () => [],
  };
}
