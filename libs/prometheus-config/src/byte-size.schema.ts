import { custom, type Decoder, string } from '@tocsin/config/decode';

const PREFIXES = ['', 'K', 'M', 'G', 'T', 'P', 'E'];

/** A number of bytes with a unit, such as `10MB`. `MB` and `MiB` are both 1024² bytes. Source: Prometheus, which uses
 *  `units.Base2Bytes`. */
export const byteSize: Decoder<number> = custom(string, (text, report) => {
  if (text === '' || text === '0') return 0;
  const terms = [...text.matchAll(/([0-9]+(?:\.[0-9]*)?|\.[0-9]+)([^0-9.]*)/g)];
  if (terms.map(([term]) => term).join('') !== text) return report(`units: invalid ${text}`);
  let bytes = 0;
  for (const [, count = '', unit = ''] of terms) {
    if (unit === '') return report(`units: missing unit in ${text}`);
    const power = PREFIXES.findIndex((prefix) => unit === `${prefix}B` || (prefix !== '' && unit === `${prefix}iB`));
    if (power < 0) return report(`units: unknown unit ${unit} in ${text}`);
    bytes += Number(count) * 1024 ** power;
  }
  return Math.trunc(bytes);
});
