import { compareBytes } from '@tocsin/go/text/strings';
import { NO_LABELS } from '@tocsin/labels/label-set';
import type { AlertTexts } from './rule-test';

/** A JSON value of objects, lists and texts. */
type Json = string | readonly Json[] | { readonly [key: string]: Json };

const GREEN = '\x1b[0;32m';
const RED = '\x1b[0;31m';
const YELLOW = '\x1b[0;33m';
const END = '\x1b[0m';

/** promtool shows a missing alert as one without labels. */
export function alertsAsJson(alerts: readonly AlertTexts[]): Json {
  const shown = alerts.length === 0 ? [{ labels: NO_LABELS, annotations: NO_LABELS }] : alerts;
  return shown.map(({ labels, annotations }) => ({ Annotations: annotations, Labels: labels }));
}

/** Both values as one JSON text. Removed parts are red, added ones green, and changed texts yellow: `"a" => "b"`. */
export function jsonDifference(before: Json | undefined, after: Json | undefined, indent = ''): string {
  if (before === undefined || after === undefined) {
    const colour = before === undefined ? GREEN : RED;
    return colour + JSON.stringify(before ?? after, null, 4).replaceAll('\n', `\n${indent}`) + END;
  }
  if (typeof before === 'string' || typeof after === 'string') {
    return before === after
      ? JSON.stringify(before)
      : `${YELLOW}${JSON.stringify(before)} => ${JSON.stringify(after)}${END}`;
  }
  const inner = `${indent}    `;
  const isList = Array.isArray(before);
  const [left, right] = [new Map(Object.entries(before)), new Map(Object.entries(after))];
  const keys = [...new Set([...left.keys(), ...right.keys()])];
  if (!isList) keys.sort(compareBytes);
  const lines = keys.map((key) => {
    return `${inner}${isList ? '' : `${JSON.stringify(key)}: `}${jsonDifference(left.get(key), right.get(key), inner)}`;
  });
  const [open, close] = isList ? '[]' : '{}';
  return lines.length === 0 ? `${open}${close}` : `${open}\n${lines.join(',\n')}\n${indent}${close}`;
}
