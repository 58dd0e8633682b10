// How many columns a text takes in a terminal. Terminals disagree about rare characters, so this is an estimate.

const ASCII = /^[ -~]*$/;
const ZERO_WIDTH = /[\p{Mn}\p{Me}\p{Cf}]/u;
/** Chinese, Japanese, and Korean characters, full-width forms, and emoji. */
const DOUBLE_WIDTH = /[\p{Script=Han}\u3000-\u33ff\uac00-\ud7a3\uff01-\uff60\p{Emoji_Presentation}]/u;

/** Returns the width of a text without control characters, in columns. */
export function measureWidth(text: string): number {
  if (ASCII.test(text)) return text.length;
  let width = 0;
  for (const character of text) {
    if (!ZERO_WIDTH.test(character)) width += DOUBLE_WIDTH.test(character) ? 2 : 1;
  }
  return width;
}

/** Shortens a text to at most `maxWidth` columns, and ends it with `…` if it was longer. */
export function truncateToWidth(text: string, maxWidth: number): string {
  if (measureWidth(text) <= maxWidth) return text;
  let kept = '';
  let width = 0;
  for (const character of text) {
    width += measureWidth(character);
    if (width >= maxWidth) break;
    kept += character;
  }
  return `${kept}…`;
}
