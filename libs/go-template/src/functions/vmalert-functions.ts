import type { TextMap } from '@tocsin/go/maps';
import { ANY, goFunc, signature, STRING } from '../basic-types';
import { MILLISECOND } from '@tocsin/go/time/duration';
import { formatTime } from '@tocsin/go/time/format-time';
import { instantFromSeconds } from './humanize';
import { parseSignedPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { pathEscape, queryEscape } from '@tocsin/go/net/url';
import { FunctionFailure, getString } from '../value';
import { chargeLength, type Functions, textFunction, convertToFloat } from './common-functions';
import { DURATION, durationValue } from './duration-type';

/** The functions that vmalert has in addition to Prometheus'. Source: vmalert documentation, "Template functions". */
export const VMALERT_FUNCTIONS: Functions = {
  queryEscape: textFunction(queryEscape),
  pathEscape: textFunction(pathEscape),
  htmlEscape: textFunction((text) => text.replace(/[<>"'&]/g, (char) => HTML[char] ?? char)),
  quotesEscape: textFunction(escapeJson),
  jsonEscape: textFunction((text) => `"${escapeJson(text)}"`),
  crlfEscape: textFunction((text) => text.replaceAll('\n', '\\n').replaceAll('\r', '\\r')),
  parseDurationTime: goFunc(signature([STRING], DURATION), ([value]) => {
    const read = parseSignedPrometheusDuration(getString(value));
    return read.ok ? durationValue(BigInt(read.ms) * MILLISECOND) : new FunctionFailure(read.error);
  }),
  formatTime: goFunc(signature([STRING, ANY], STRING), ([layout, value = null], budget) => {
    const seconds = convertToFloat(value);
    if (seconds instanceof FunctionFailure) return seconds;
    const result = instantFromSeconds(seconds);
    return result.ok
      ? chargeLength(formatTime(result.instant, getString(layout)), budget)
      : new FunctionFailure(result.error);
  }),
};

const HTML: TextMap = { '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;', '&': '&amp;' };

/** Escapes a text for a JSON string that may be part of an HTML page: `<` and `'` become escapes. */
function escapeJson(text: string): string {
  return JSON.stringify(text).slice(1, -1).replaceAll('<', '\\u003c').replaceAll("'", '\\u0027');
}
