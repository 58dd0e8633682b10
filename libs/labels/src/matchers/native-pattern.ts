/**
 * Compiles patterns such as `node-[0-9]+\.example` and `.*text.*` with JavaScript's regex engine, which is ten to a hundred times as fast
 * as RE2, for compiling and for matching.
 *
 * Only supports syntax that has the same meaning in both, and at most two repetitions, which limits backtracking. Null for other patterns
 * and for invalid ones.
 */
export function nativePattern(pattern: string): RegExp | null {
  let source = '';
  let repetitions = 0;
  for (let at = 0; at < pattern.length; at = atom.lastIndex) {
    atom.lastIndex = at;
    const [, literal, dot, members, repeat = ''] = atom.exec(pattern) ?? [];
    if (literal !== undefined) source += escaped(literal.replace(/^\\/, ''));
    else if (dot !== undefined) source += '[^\\n]';
    else if (members !== undefined && !hasBadRange(members)) source += members;
    else return null;
    source += repeat;
    repetitions += repeat.length;
    if (repetitions > 2) return null;
  }
  return new RegExp(`^${source}$`, 'u');
}

/** A literal character, `.` or a class, with an optional quantifier that is not followed by another one. */
const atom =
  /(?:([^\\.+*?()|[\]{}^$]|\\[!-/:-@[-`{-~ ])|(\.)|(\[\^?(?:[A-Za-z0-9]-[A-Za-z0-9]|[A-Za-z0-9_ ,./:@])+\]))([*+?](?![*+?]))?/uy;

function escaped(char: string): string {
  return /[\\^$.*+?()[\]{}|/]/.test(char) ? `\\${char}` : char;
}

/** Such as `[z-a]`. RE2 reports the error. */
function hasBadRange(members: string): boolean {
  return [...members.matchAll(/([^[\]])-([^[\]])/g)].some(([, from = '', to = '']) => from > to);
}
