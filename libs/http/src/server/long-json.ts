import type { Sliced } from '@tocsin/common/time/slices';
import { type JsonBody, MAX_DEPTH, parseJsonBody, TOO_DEEP } from './json-body';

/** Longer bodies are parsed in pieces. */
export const MAX_BYTES_AT_ONCE = 1 << 20;

/** Approximate size of a piece, bytes. Parsing one takes less than a millisecond. */
const PIECE_BYTES = 64 * 1_024;

/** Bytes between two places where others get their turn. */
const PAUSE_BYTES = 256 * 1_024;

/** Maximum size of an element, bytes. It is parsed at once. */
const MAX_ELEMENT_BYTES = 1 << 20;

/** Maximum number of elements of a list. Millions of tiny ones would keep the garbage collector busy. */
const MAX_ELEMENTS = 500_000;

/** Stands for an element of a long list that was not parsed. */
export class TooLongElement {
  readonly reason = `longer than ${MAX_ELEMENT_BYTES >> 20} MiB`;
}

/** Parses a long body. The elements of a list are parsed in pieces: `JSON.parse` of the whole body would block everything else for up
 *  to a second. */
export function* parseLongJson(body: Buffer): Sliced<JsonBody> {
  let start = 0;
  while (isSpace(body[start])) start++;
  // No other long value has many parts.
  if (body[start] !== BRACKET) {
    if (yield* hasManyParts(body)) return { kind: 'malformed', error: `JSON with more than ${MAX_PARTS} values` };
    return parseJsonBody(body.toString('utf8'));
  }
  const list = new LongList(body, start + 1);
  try {
    yield* list.read();
  } catch (error) {
    return { kind: 'malformed', error: (error as Error).message };
  }
  return { kind: 'value', value: list.elements };
}

const [QUOTE, COMMA, BACKSLASH, BRACKET, BRACE, END_BRACKET, END_BRACE] = [0x22, 0x2c, 0x5c, 0x5b, 0x7b, 0x5d, 0x7d];

function isSpace(byte: number | undefined): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09;
}

/** Maximum number of commas outside of texts in a value that is parsed at once. */
const MAX_PARTS = 100_000;

function* hasManyParts(body: Buffer): Sliced<boolean> {
  let count = 0;
  let isInString = false;
  let pauseAt = PAUSE_BYTES;
  for (let at = 0; at < body.length; at++) {
    if (at >= pauseAt) {
      pauseAt = at + PAUSE_BYTES;
      yield;
    }
    const byte = body[at];
    if (byte === QUOTE) isInString = !isInString;
    else if (isInString) at += byte === BACKSLASH ? 1 : 0;
    else if (byte === COMMA && ++count > MAX_PARTS) return true;
  }
  return false;
}

class LongList {
  readonly elements: unknown[] = [];
  /** Start of the elements that are not parsed yet. */
  private pieceStart: number;
  /** Start of the current element. */
  private elementStart: number;

  /** `start`: place after the opening bracket. */
  constructor(
    private readonly body: Buffer,
    private readonly start: number,
  ) {
    this.pieceStart = start;
    this.elementStart = start;
  }

  /** Ignores text after the list. Throws if the list is not valid JSON. */
  *read(): Sliced<void> {
    const { body, start } = this;
    let depth = 1;
    let isInString = false;
    let pauseAt = start + PAUSE_BYTES;
    for (let at = start; at < body.length; at++) {
      if (at >= pauseAt) {
        pauseAt = at + PAUSE_BYTES;
        yield;
      }
      const byte = body[at];
      if (byte === QUOTE) isInString = !isInString;
      else if (isInString) at += byte === BACKSLASH ? 1 : 0;
      else if (byte === COMMA && depth === 1) this.endElement(at, false);
      else if (byte === BRACKET || byte === BRACE) {
        if (++depth > MAX_DEPTH) throw new Error(TOO_DEEP);
      } else if ((byte === END_BRACKET || byte === END_BRACE) && --depth === 0) {
        if (byte === END_BRACE) throw new Error('Unexpected token } in JSON');
        return this.endElement(at, true);
      }
    }
    throw new Error('Unexpected end of JSON input');
  }

  private endElement(end: number, isLast: boolean): void {
    if (end - this.elementStart > MAX_ELEMENT_BYTES) {
      if (this.elementStart > this.pieceStart) this.parsePiece(this.elementStart - 1, false);
      this.elements.push(new TooLongElement());
      this.pieceStart = end + 1;
    } else if (isLast || end - this.pieceStart > PIECE_BYTES) {
      this.parsePiece(end, isLast);
    }
    this.elementStart = end + 1;
  }

  private parsePiece(end: number, isLast: boolean): void {
    const { elements } = this;
    const parsed = parseJsonBody(`[${this.body.toString('utf8', this.pieceStart, end)}]`);
    // Positions would be those in the piece.
    if (parsed.kind === 'malformed') throw new Error(parsed.error.replace(/ at position \d.*/s, ''));
    const piece = parsed.kind === 'value' ? (parsed.value as unknown[]) : [];
    const isEmptyList = isLast && elements.length === 0;
    if (piece.length === 0 && !isEmptyList) throw new Error('Unexpected comma in JSON');
    if (elements.length + piece.length > MAX_ELEMENTS) throw new Error(`JSON with more than ${MAX_ELEMENTS} elements`);
    for (const element of piece) elements.push(element);
    this.pieceStart = end + 1;
  }
}
