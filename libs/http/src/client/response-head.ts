/** Longer heads are left to the parser, which rejects them. Thousands of headers would block the process for too long. */
export const MAX_HEAD_BYTES = 128 * 1024;

const LINE_FEED = 10;

/**
 * Collects the head of a response: status line and headers. Many servers break the rules of HTTP here. Go's client and
 * browsers accept it, so nobody notices; a strict parser would take a delivered notification for a failed one.
 */
export class ResponseHead {
  private chunks: Buffer[] = [];
  private bytes = 0;

  /** Returns the response so far, with a head as HTTP/1.1 demands it; null: the head is not complete. */
  add(chunk: Buffer): Buffer | null {
    this.chunks.push(chunk);
    this.bytes += chunk.length;
    const isLineOpen = this.chunks.length > 1 && !chunk.includes(LINE_FEED);
    if (isLineOpen && this.bytes <= MAX_HEAD_BYTES) return null;
    const received = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    this.chunks = [received];
    const text = received.toString('latin1', 0, MAX_HEAD_BYTES);
    if (COMMON_HEAD.test(text)) return received;
    const final = finalHead(text);
    if (final !== null) return Buffer.concat([Buffer.from(final.head, 'latin1'), received.subarray(final.length)]);
    const isHttp = 'HTTP/'.startsWith(text.trimStart().slice(0, 5));
    return isHttp && this.bytes <= MAX_HEAD_BYTES ? null : received;
  }
}

/** A head that needs no correction, as nearly all servers send it. Correcting each one took a twentieth of the CPU time of a
 *  notification. */
const COMMON_HEAD = commonHead();

function commonHead(): RegExp {
  const others = String.raw`(?:(?!content-length:|transfer-encoding:)[\w-]+:[ -~]*\r\n)*`;
  const length = String.raw`(?:content-length: ?\d+|transfer-encoding: ?chunked)\r\n`;
  return new RegExp(String.raw`^HTTP/1\.1 20[012] [ -~]*\r\n${others}${length}${others}\r\n`, 'i');
}

/** The first head that is not an interim response (100 Continue, 102 Processing, 103 Early Hints); null: it is not
 *  complete. `length`: of the text up to its end. */
export function finalHead(text: string): { readonly head: string; readonly length: number } | null {
  let start = 0;
  const end = /[^\r\n]\r?\n\r?\n/g;
  while (end.exec(text) !== null) {
    const head = text.slice(start, end.lastIndex).trimStart();
    start = end.lastIndex;
    if (!/^HTTP\/\d\.\d +1(?!01)\d\d\b/.test(head)) return { head: corrected(head), length: start };
  }
  return null;
}

const STATUS_LINE = /^HTTP\/(\d\.\d) +(\d{3})(?: [^\n]*)?$/;

/** Unchanged if it has no valid status line. */
function corrected(head: string): string {
  // A line that begins with a space continues the one before.
  const [first = '', ...lines] = head
    .trimEnd()
    .replace(/\r?\n[ \t]/g, ' ')
    .split(/\r?\n/);
  const [, version = '', status = ''] = STATUS_LINE.exec(first) ?? [];
  if (status === '') return head;
  const headers = withOneLength(lines.flatMap(headerIn), status);
  const isOld = version === '1.0' || version.startsWith('0');
  return [`HTTP/${isOld ? '1.0' : '1.1'} ${status} `, ...headers.map((pair) => pair.join(': ')), '', ''].join('\r\n');
}

type Header = readonly [name: string, value: string];

/** None if the name has invalid characters: nobody reads these headers. */
function headerIn(line: string): Header[] {
  const colon = line.indexOf(':');
  const name = line.slice(0, Math.max(0, colon)).trimEnd();
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) return [];
  return [
    [
      name,
      line
        .slice(colon + 1)
        .replace(/[\x00-\x08\x0a-\x1f\x7f]/g, '')
        .trim(),
    ],
  ];
}

/** The length of the body is given once; `chunked` has precedence. Some statuses have no body. Source: RFC 9112,
 *  6.3. */
function withOneLength(headers: readonly Header[], status: string): Header[] {
  const isAbout = (wanted: string) => (header: Header) => header[0].toLowerCase() === wanted;
  const isLength = isAbout('content-length');
  const isCoding = isAbout('transfer-encoding');
  const others = headers.filter((header) => !isLength(header) && !isCoding(header));
  if (status === '204' || status === '304') return others;
  const codings = headers.filter(isCoding);
  if (codings.some(([, value]) => /\bchunked$/i.test(value))) return [...others, ['Transfer-Encoding', 'chunked']];
  const values = headers.filter(isLength).flatMap(([, value]) => value.split(','));
  const lengths = new Set(values.map((value) => value.trim()).filter((value) => value !== ''));
  return [...others, ...codings, ...[...lengths].map((length): Header => ['Content-Length', length])];
}
