/** What follows `#` in the browser's address: `#/alerts?filter=…`. */
export interface Address {
  /** `['silences', 'new']`. */
  readonly path: readonly string[];
  readonly params: Params;
}

/** In order; a name may repeat. */
export type Params = readonly (readonly [name: string, value: string])[];

/** A part of the path that cannot be decoded stays as it is. */
export function parseAddress(hash: string): Address {
  const [path = '', ...query] = hash.replace(/^#?\/?/, '').split('?');
  return {
    path: path
      .split('/')
      .filter((part) => part !== '')
      .map(decode),
    params: [...new URLSearchParams(query.join('?'))],
  };
}

/** Leaves out parameters without a value. */
export function formatAddress(path: readonly string[], params: Params = []): string {
  const query = new URLSearchParams(params.filter(([, value]) => value !== '').map(([name, value]) => [name, value]));
  const text = query.toString();
  return `#/${path.map(encodeURIComponent).join('/')}${text === '' ? '' : `?${text}`}`;
}

/** The page with the panel of this alert. */
export function alertAddress(fingerprint: string): string {
  return formatAddress(['alerts'], [['alert', fingerprint]]);
}

/** The first value of a parameter, or ''. */
export function param(params: Params, name: string): string {
  return params.find(([other]) => other === name)?.[1] ?? '';
}

/** The parameter if it is one of the keys of `choices`; otherwise undefined. */
export function choiceParam<Key extends string>(
  params: Params,
  name: string,
  choices: Readonly<Record<Key, unknown>>,
): Key | undefined {
  const value = param(params, name);
  return Object.hasOwn(choices, value) ? (value as Key) : undefined;
}

/** A parameter with a time in RFC 3339, as epoch ms. Null: there is none. */
export function timeParam(params: Params, name: string): number | null {
  const ms = Date.parse(param(params, name));
  return Number.isNaN(ms) ? null : ms;
}

/** Replaces parameters; '' removes one. */
export function withParams(params: Params, changes: Readonly<Record<string, string>>): Params {
  const unchanged = params.filter(([name]) => !Object.hasOwn(changes, name));
  return [...unchanged, ...Object.entries(changes).filter(([, value]) => value !== '')];
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
