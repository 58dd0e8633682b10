/** Matches one line of code in backticks. Slack ignores backticks within a word, and would format what they enclose. */
const CODE_SPAN = /(?<=^|[\s("':])(`{1,3})\n?([^`\p{Cc}\p{Zl}\p{Zp}]+)\n?\1(?=$|[\s)"'.,:;!?])/gu;

type MapText = (text: string) => string;

/** Returns a text as one line, with its prose and its code spans mapped separately. Spaces within code stay. */
export function mapAroundCode(text: string, mapProse: MapText, mapCode: MapText = (code) => code): string {
  const readProse = (start: number, end?: number) => mapProse(text.slice(start, end).replace(/[\s\p{Cc}]+/gu, ' '));
  let line = '';
  let proseStart = 0;
  for (const { 0: span, 2: code = '', index } of text.matchAll(CODE_SPAN)) {
    if (code.trim() === '') continue;
    line += `${readProse(proseStart, index)}\`${mapCode(code.trim())}\``;
    proseStart = index + span.length;
  }
  return (line + readProse(proseStart)).trim();
}

/** Returns a text as one line. Code of several lines loses its backticks, because it would look like one command. */
export function joinLines(text: string): string {
  const hasLines = /[\r\n]/.test(text);
  return mapAroundCode(text, (prose) => (hasLines ? prose.replaceAll('`', "'") : prose));
}
