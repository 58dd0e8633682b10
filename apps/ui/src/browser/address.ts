import type { TextMap } from '@tocsin/go/maps';
import { tryDecodeUriComponent } from '@tocsin/go/net/url';

/** The parsed hash of the browser's URL, such as `#/alerts?filter=…`. The web UI uses it for routing. */
export interface Address {
  /** The decoded path segments, such as `['silences', 'new']`. */
  readonly path: readonly string[];
  readonly params: Params;
}

/** Query parameters in their original order. A name can appear more than once. */
export type Params = readonly (readonly [name: string, value: string])[];

/** Parses a URL hash. Never throws: a path segment with invalid percent-encoding is kept unchanged. */
export function parseAddress(hash: string): Address {
  const [path = '', ...query] = hash.replace(/^#?\/?/, '').split('?');
  return {
    path: path
      .split('/')
      .filter((part) => part !== '')
      .map(tryDecodeUriComponent),
    params: [...new URLSearchParams(query.join('?'))],
  };
}

/** Formats a URL hash such as `#/alerts?sort=name`, omitting parameters whose value is empty. */
export function formatAddress(path: readonly string[], params: Params = []): string {
  const query = new URLSearchParams(params.filter(([, value]) => value !== '').map(([name, value]) => [name, value]));
  const text = query.toString();
  return `#/${path.map(encodeURIComponent).join('/')}${text === '' ? '' : `?${text}`}`;
}

/** Returns the URL hash that opens the panel of this alert. */
export function formatAlertAddress(fingerprint: string): string {
  return formatAddress(['alerts'], [['alert', fingerprint]]);
}

/** Returns the first value of a parameter, or '' if it is missing. */
export function param(params: Params, name: string): string {
  return params.find(([other]) => other === name)?.[1] ?? '';
}

/** Returns the value of a parameter if it is a key of `choices`, and undefined otherwise. */
export function choiceParam<Key extends string>(
  params: Params,
  name: string,
  choices: Readonly<Record<Key, unknown>>,
): Key | undefined {
  const value = param(params, name);
  return Object.hasOwn(choices, value) ? (value as Key) : undefined;
}

/** Parses an RFC 3339 parameter into epoch ms. Returns null if it is missing or invalid. */
export function timeParam(params: Params, name: string): number | null {
  const ms = Date.parse(param(params, name));
  return Number.isNaN(ms) ? null : ms;
}

/** Returns a copy of the parameters with the changes applied. An empty value removes a parameter. */
export function withParams(params: Params, changes: TextMap): Params {
  const unchanged = params.filter(([name]) => !Object.hasOwn(changes, name));
  return [...unchanged, ...Object.entries(changes).filter(([, value]) => value !== '')];
}

/** Returns the address of the Query screen for an expression. */
export function formatQueryAddress(expr: string): string {
  return formatAddress(['query'], [['expr', expr]]);
}
