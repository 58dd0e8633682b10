import { type FormatRules, PageReader } from './page-reader';
import { HASH, LINE_FEED, lineEnd, skipBlanks, startsWith, unescapeHelp, wordEnd } from './tokens';

export const TEXT_RULES: FormatRules = {
  types: ['counter', 'gauge', 'histogram', 'summary', 'untyped'],
  metadataText: (field, text) => (field === 'help' ? unescapeHelp(text) : text === 'untyped' ? 'unknown' : text),
  isStrict: false,
};

/** Reads Prometheus' text format 0.0.4 and 1.0.0, as Prometheus reads what it scrapes: more leniently than what is pushed. */
export class TextReader extends PageReader {
  next(): boolean {
    const { bytes } = this;
    while (this.error === null) {
      const start = skipBlanks(bytes, this.at);
      // Some exporters in C send the NUL behind their text, too. For Prometheus, the page ends there.
      if (start >= bytes.length || bytes[start] === 0) break;
      if (bytes[start] === LINE_FEED) this.at = start + 1;
      else if (bytes[start] === HASH) this.readComment(start);
      else return this.readSample(start);
    }
    this.passOnMetadata();
    return false;
  }

  private readComment(start: number): void {
    const { bytes } = this;
    const word = skipBlanks(bytes, start + 1);
    const name = skipBlanks(bytes, word + 4);
    const isSeparate = word > start + 1 && name > word + 4;
    if (isSeparate && startsWith(bytes, word, 'HELP')) this.readMetadata('help', start, name);
    else if (isSeparate && startsWith(bytes, word, 'TYPE')) this.readMetadata('type', start, name);
    else this.at = lineEnd(bytes, start) + 1;
  }

  private readSample(start: number): boolean {
    const { bytes } = this;
    this.passOnMetadata();
    if (!this.readKey(start, skipBlanks)) return false;
    const valueStart = skipBlanks(bytes, this.keyEnd);
    const valueEnd = wordEnd(bytes, valueStart);
    if (!this.readValue(valueStart, valueEnd)) return false;
    const next = skipBlanks(bytes, valueEnd);
    this.hasTime = next < bytes.length && bytes[next] !== LINE_FEED;
    const end = this.hasTime ? this.readTime(next) : next;
    if (end < bytes.length && bytes[end] !== LINE_FEED) return this.failExpecting('a time in ms', next);
    this.at = end + 1;
    return true;
  }

  /** Returns the place behind the time and the blanks that follow. */
  private readTime(start: number): number {
    let at = start;
    let timeMs = 0;
    for (let digit; (digit = (this.bytes[at] ?? 0) - 48) >= 0 && digit <= 9; at++) timeMs = timeMs * 10 + digit;
    this.timeMs = timeMs;
    return skipBlanks(this.bytes, at);
  }
}
