import { quoteMeta } from '@tocsin/go/text/quote';

/** Whether a pattern has an incomplete class or escape. Source: Go `filepath.Match`. */
export function isBadPattern(pattern: string): boolean {
  return !/^(?:\\[^]|\[\^?(?:\\[^]|[^\]\\])+\]|[^\\[])*$/.test(pattern);
}

/** Whether a path contains wildcards. */
export function hasWildcard(path: string): boolean {
  return /[*?[]/.test(path);
}

/** Expands braces: `a{b,c}` becomes `ab` and `ac`. */
export function expandBraces(path: string): string[] {
  const [whole, before = '', choices = '', after = ''] = /^([^]*?)\{([^{},]*,[^{}]*)\}([^]*)$/.exec(path) ?? [];
  if (whole === undefined) return [path];
  return choices.split(',').flatMap((choice) => expandBraces(before + choice + after));
}

/** Compiles a file name glob into a regex. Supports `*`, `?`, `[a-z]`, `[^a-z]`, and `\` for escaping. */
export function compileFileNamePattern(pattern: string): RegExp {
  const source = pattern.replace(/\\(.)|\[(\^?)((?:\\.|[^\]\\])+)\]|[^]/g, (part, escaped, negated, set) => {
    if (typeof escaped === 'string') return quoteMeta(escaped);
    if (typeof set === 'string') return `[${negated === '^' ? '^' : ''}${set.replace(/[[\]^]/g, '\\$&')}]`;
    if (part === '*') return '[^/]*';
    return part === '?' ? '[^/]' : quoteMeta(part);
  });
  return new RegExp(`^${source}$`, 'u');
}
