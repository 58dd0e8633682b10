// Imports only what is needed: undici's index also loads fetch, caches and mocks, which slows down the start.
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import './undici-errors';
import { connect } from 'undici/lib/api/index.js';
import buildConnector from 'undici/lib/core/connect.js';
import { Socks5Client } from 'undici/lib/core/socks5-client.js';
import symbols from 'undici/lib/core/symbols.js';
import Dispatcher from 'undici/lib/dispatcher/dispatcher.js';
import Pool from 'undici/lib/dispatcher/pool.js';
import ProxyAgent from 'undici/lib/dispatcher/proxy-agent.js';

// `ProxyAgent` needs `Dispatcher.connect`, which is normally installed by the undici entry point that we don't import.
Object.assign(Dispatcher.prototype, { connect });

export { buildConnector, Pool, ProxyAgent, Socks5Client };

/** Errors of connections that ended while they were idle. */
const idleErrors = new WeakSet<Error>();

/**
 * Returns whether a request failed because a reused connection closed before any response arrived. That usually means
 * that the server closed it for being idle, and never read the request.
 */
export function wasIdle(error: Error): boolean {
  return idleErrors.has(error);
}

/** The members of undici's private per-connection parser that this module uses. */
interface Parser {
  readonly client: Readonly<Record<symbol, unknown>>;
  readonly socket: Socket;
  readonly ptr: number;
  readonly llhttp: Readonly<Record<`llhttp_set_lenient_${string}`, (parser: number, isOn: 1) => void>>;
  execute(chunk: Buffer): void;
  onMessageComplete(): number;
}

// Undici has no option for lenient parsing. This diagnostics channel is the only hook that sees every kind of
// connection.
subscribe('undici:client:connected', (event) => {
  const { socket } = event as { readonly socket: Readonly<Record<symbol, unknown>> };
  const parser = socket[symbols.kParser] as Parser | undefined;
  // Skip connections of Node's built-in undici, which publishes to the same channel but uses different symbols.
  if (parser !== undefined) behaveAsGoDoes(parser);
});

/** Makes a parser as lenient as Go's client: `ResponseHead` repairs the headers, and llhttp's flags cover the body. */
function behaveAsGoDoes(parser: Parser): void {
  const { client, socket, llhttp, ptr } = parser;
  for (const rule of ['spaces_after_chunk_size', 'data_after_close'] as const) {
    llhttp[`llhttp_set_lenient_${rule}`]?.(ptr, 1);
  }
  const execute = parser.execute.bind(parser);
  const onMessageComplete = parser.onMessageComplete.bind(parser);
  let head: ResponseHead | null = new ResponseHead();
  let isIdle = false;
  parser.execute = (chunk) => {
    isIdle = false;
    // Undici closes the connection if data arrive that belong to no request.
    const isAwaited = client[symbols.kRunning] !== 0;
    const received = head === null || !isAwaited ? chunk : head.add(chunk);
    if (received === null) return;
    if (isAwaited) head = null;
    execute(received);
  };
  parser.onMessageComplete = () => {
    head = new ResponseHead();
    isIdle = true;
    return onMessageComplete();
  };
  socket.on('error', (error) => {
    if (isIdle) idleErrors.add(error);
  });
}

/**
 * The size limit for a response's status line and headers. Larger ones aren't repaired, and undici rejects them,
 * because processing thousands of headers would block the process for too long.
 */
export const MAX_HEAD_BYTES = 128 * 1024;

const LINE_FEED = 10;

/**
 * Buffers the head of a response (its status line and headers), and repairs it. Many servers violate HTTP here
 * unnoticed, because Go's client and browsers tolerate it. A strict parser would report a delivered notification as
 * failed.
 */
export class ResponseHead {
  private chunks: Buffer[] = [];
  private bytes = 0;

  /**
   * Adds a chunk. Returns everything received so far with a valid HTTP/1.1 head, or null while the head is incomplete.
   */
  add(chunk: Buffer): Buffer | null {
    this.chunks.push(chunk);
    this.bytes += chunk.length;
    const isLineOpen = this.chunks.length > 1 && !chunk.includes(LINE_FEED);
    if (isLineOpen && this.bytes <= MAX_HEAD_BYTES) return null;
    const received = this.chunks.length === 1 ? chunk : Buffer.concat(this.chunks);
    this.chunks = [received];
    const text = received.toString('latin1', 0, MAX_HEAD_BYTES);
    if (COMMON_HEAD.test(text)) return received;
    const final = findFinalHead(text);
    if (final !== null) return Buffer.concat([Buffer.from(final.head, 'latin1'), received.subarray(final.length)]);
    const isHttp = 'HTTP/'.startsWith(text.trimStart().slice(0, 5));
    return isHttp && this.bytes <= MAX_HEAD_BYTES ? null : received;
  }
}

/** Matches a well-formed status line and headers. Skipping their repair saves 5% of a notification's CPU time. */
const COMMON_HEAD = commonHead();

function commonHead(): RegExp {
  const others = String.raw`(?:(?!content-length:|transfer-encoding:)[\w-]+:[ -~]*\r\n)*`;
  const length = String.raw`(?:content-length: ?\d+|transfer-encoding: ?chunked)\r\n`;
  return new RegExp(String.raw`^HTTP/1\.1 20[012] [ -~]*\r\n${others}${length}${others}\r\n`, 'i');
}

/**
 * Skips any interim (1xx) responses, and returns the final response's status line and headers, rewritten as valid
 * HTTP/1.1. Returns null if they haven't fully arrived. `length` is the offset in `text` where the body starts.
 */
function findFinalHead(text: string): { readonly head: string; readonly length: number } | null {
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

/** Rewrites a head as valid HTTP/1.1. Returns it unchanged if it has no valid status line. */
function corrected(head: string): string {
  // A line that begins with a space continues the one before.
  const [first = '', ...lines] = head
    .trimEnd()
    .replace(/\r?\n[ \t]/g, ' ')
    .split(/\r?\n/);
  const [, version = '', status = ''] = STATUS_LINE.exec(first) ?? [];
  if (status === '') return head;
  const headers = withOneLength(lines.flatMap(parseHeaderLine), status);
  const isOld = version === '1.0' || version.startsWith('0');
  return [`HTTP/${isOld ? '1.0' : '1.1'} ${status} `, ...headers.map((pair) => pair.join(': ')), '', ''].join('\r\n');
}

type Header = readonly [name: string, value: string];

/**
 * Parses a header line. Returns an empty list if the name has invalid characters, because Tocsin needs no such header.
 */
function parseHeaderLine(line: string): Header[] {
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

/**
 * Removes conflicting `Content-Length` and `Transfer-Encoding` headers; `chunked` wins. Source: RFC 9112, section 6.3.
 */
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
