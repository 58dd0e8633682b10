// Imports only what is needed: undici's index also loads fetch, caches and mocks, which slows down the start.
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import './undici-errors.client';
import { connect } from 'undici/lib/api/index.js';
import buildConnector from 'undici/lib/core/connect.js';
import { Socks5Client } from 'undici/lib/core/socks5-client.js';
import symbols from 'undici/lib/core/symbols.js';
import Dispatcher from 'undici/lib/dispatcher/dispatcher.js';
import Pool from 'undici/lib/dispatcher/pool.js';
import ProxyAgent from 'undici/lib/dispatcher/proxy-agent.js';
import { ResponseHead } from './response-head';

// Undici's index does this, too. ProxyAgent needs it.
Object.assign(Dispatcher.prototype, { connect });

export { buildConnector, Pool, ProxyAgent, Socks5Client };

/** Errors of connections that ended while they were idle. */
const idleErrors = new WeakSet<Error>();

/** Whether a request failed because its connection, which had served others, ended before a byte of the response. Usually the server
 *  closed it at the same moment because it was idle, and has not read the request. */
export function wasIdle(error: Error): boolean {
  return idleErrors.has(error);
}

/** What is used of the parser that undici creates for each connection. */
interface Parser {
  readonly client: Readonly<Record<symbol, unknown>>;
  readonly socket: Socket;
  readonly ptr: number;
  readonly llhttp: Readonly<Record<`llhttp_set_lenient_${string}`, (parser: number, isOn: 1) => void>>;
  execute(chunk: Buffer): void;
  onMessageComplete(): number;
}

// Undici has no setting for this. Its own events are the only place that all kinds of connections pass.
subscribe('undici:client:connected', (event) => {
  const { socket } = event as { readonly socket: Readonly<Record<symbol, unknown>> };
  const parser = socket[symbols.kParser] as Parser | undefined;
  // Node's own copy of undici sends the same events, but has other symbols.
  if (parser !== undefined) behaveAsGoDoes(parser);
});

/** Heads are corrected before they are parsed, see `ResponseHead`. For bodies the parser has settings. */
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
