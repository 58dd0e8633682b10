import { createServer, type IncomingMessage, type Server, type ServerOptions, type ServerResponse } from 'node:http';
import {
  createServer as createHttp2Server,
  type Http2Server,
  type Http2ServerRequest,
  type Http2Session,
  type ServerHttp2Session,
} from 'node:http2';
import type { Socket } from 'node:net';
import { createServer as createTlsServer, type Server as TlsServer, type TLSSocket } from 'node:tls';
import { sumBy, addCount } from '@tocsin/common/collections';
import type { Log } from '@tocsin/common/log/log';
import { AnonymousConnections } from './anonymous-connections';
import { formatHostPort } from './listen-address';
import type { Listener } from './listener';
import { onRequestEnd } from './request-end';
import { findClientProblem } from './web-config';
import type { LoadedWebConfig, ServerTls } from './web-config.loader';

/**
 * How long idle connections stay open, ms. Longer than in clients (Prometheus: 5 minutes), so that the server does not
 * close a connection while a client starts a request.
 */
const KEEP_ALIVE_MS = 360_000;

/** The same limit as in Go, because queries with filters can be long. */
const MAX_HEADER_BYTES = 1024 * 1024;

/** On close, how long to wait for the rest of requests that have started to arrive, ms. */
const REST_OF_REQUEST_MS = 1_000;

/** The number of requests that may run on one HTTP/2 connection. Source: Go's HTTP/2 server. */
const MAX_STREAMS = 250;

/** An estimate of the memory that the objects of one request use. */
const REQUEST_BYTES = 8 * 1024;

/** An estimate of the memory that a header's name or value uses in addition to its text. */
const HEADER_BYTES = 32;

/**
 * The most that an HTTP/2 client can send of a body that the server does not read. Source: RFC 9113, the initial
 * window.
 */
const STREAM_WINDOW_BYTES = 64 * 1024;

interface HttpListenersOptions {
  /**
   * Handles a request; HTTP/2 requests use Node's compatibility API. Call `trust` once the client has authenticated, to
   * exempt its connection from the limits on anonymous connections.
   */
  readonly handle: (request: IncomingMessage, response: ServerResponse, trust: () => void) => void;
  /** Returns whether a new connection is subject to `AnonymousConnections` until it is trusted. Default: never. */
  readonly requiresLogin?: () => boolean;
  /** Returns the TLS settings for a new connection. Null for plain HTTP. */
  readonly secure: null | (() => LoadedWebConfig['tls']);
  readonly log: Log;
  /** Limits of HTTP/1 connections. For tests. */
  readonly http1?: ServerOptions;
}

/** An HTTP/1 or HTTP/2 request. */
interface RunningRequest {
  /** Whether the request has arrived completely. */
  readonly complete: boolean;
  destroy(): unknown;
}

/**
 * Accepts connections at any number of addresses, with or without TLS, and closes without interrupting responses.
 *
 * Listeners pass each connection to a server for its protocol. Changed TLS settings therefore apply to the next
 * connection, while the listeners stay open.
 */
export class HttpListeners {
  private readonly listeners: Listener[] = [];
  private readonly http1: Server;
  private readonly http2: Http2Server;
  /** The TLS server for the current settings, which is replaced when they change. */
  private tls: { readonly of: ServerTls; readonly server: TlsServer } | null = null;

  private readonly sockets = new Set<Socket>();
  /** Connections during the TLS handshake, by `toConnectionKey`. */
  private readonly handshakes = new Map<string, Socket>();
  /** HTTP/1 connections with their number of running requests. */
  private readonly busy = new Map<Socket, number>();
  private readonly sessions = new Set<ServerHttp2Session>();
  private readonly requests = new Set<RunningRequest>();
  private readonly anonymous = new AnonymousConnections();
  private readonly socketBySession = new WeakMap<Http2Session, Socket>();
  private closing = false;

  constructor(private readonly options: HttpListenersOptions) {
    this.http1 = createServer({ keepAliveTimeout: KEEP_ALIVE_MS, maxHeaderSize: MAX_HEADER_BYTES, ...options.http1 });
    this.http1.on('connection', (socket: Socket) => {
      this.busy.set(socket, 0);
      socket.once('close', () => this.busy.delete(socket));
      // Count the bytes that an unauthenticated connection sends. This listener must be added after Node's own, or the
      // HTTP parser would read directly from the socket and bypass it.
      if (this.anonymous.has(socket)) socket.on('data', (chunk: Buffer) => this.anonymous.charge(socket, chunk.length));
    });
    this.http1.on('request', (request, response) => {
      const { socket } = request;
      this.anonymous.charge(socket, REQUEST_BYTES + request.rawHeaders.length * HEADER_BYTES);
      // The parser still reports the pipelined requests that it had already read.
      if (socket.destroyed) return;
      // The connection is using up its allowance for unauthenticated traffic, as health checks eventually do. Make the
      // client reconnect now, so that a later request isn't cut off at the limit.
      if (this.anonymous.isLarge(socket)) response.shouldKeepAlive = false;
      this.requests.add(request);
      addCount(this.busy, socket);
      onRequestEnd(request, response, () => {
        this.requests.delete(request);
        this.ends(socket);
      });
      options.handle(request, response, () => this.anonymous.release(socket));
    });
    // This server never listens itself, but Node only starts enforcing its request timeouts on this event.
    this.http1.emit('listening');

    this.http2 = createHttp2Server({
      maxSendHeaderBlockLength: MAX_HEADER_BYTES,
      settings: { maxConcurrentStreams: MAX_STREAMS },
    });
    this.http2.on('session', (session) => {
      this.sessions.add(session);
      session.once('close', () => this.sessions.delete(session));
      session.setTimeout(KEEP_ALIVE_MS, () => session.close());
    });
    this.http2.on('request', (request, response) => {
      const { session } = request.stream;
      const socket = session && this.socketBySession.get(session);
      if (session === undefined || socket === undefined) return;
      if (this.anonymous.has(socket)) this.chargeStream(request, socket);
      if (socket.destroyed) return;
      this.requests.add(request);
      response.once('close', () => {
        this.requests.delete(request);
        if (this.anonymous.isLarge(socket)) session.close();
      });
      const trust = (): void => this.anonymous.release(socket);
      options.handle(request as unknown as IncomingMessage, response as unknown as ServerResponse, trust);
    });
  }

  /** Handles the connections of a listener, including those that are waiting. */
  serve(listener: Listener): void {
    this.listeners.push(listener);
    listener.accept((socket) => this.take(socket));
  }

  /** Stops accepting connections and waits for running requests, at most `limitMs`. */
  async close(limitMs: number): Promise<void> {
    this.closing = true;
    const closed = Promise.all(this.listeners.map((listener) => listener.close()));
    for (const socket of this.handshakes.values()) socket.destroy();
    for (const [socket, requests] of this.busy) if (requests === 0) socket.destroy();
    for (const session of this.sessions) session.close();
    const timers = [
      setTimeout(
        () => {
          for (const request of this.requests) if (!request.complete) request.destroy();
        },
        Math.min(REST_OF_REQUEST_MS, limitMs),
      ),
      setTimeout(() => {
        for (const socket of this.sockets) socket.destroy();
      }, limitMs),
    ];
    await closed;
    timers.forEach(clearTimeout);
    this.http1.close();
  }

  private take(socket: Socket): void {
    this.sockets.add(socket);
    socket.once('close', () => this.sockets.delete(socket));
    socket.on('error', () => socket.destroy());
    if (this.options.requiresLogin?.()) this.limitUntilTrusted(socket);
    if (this.options.secure === null) this.http1.emit('connection', socket);
    else this.secure(socket, this.options.secure());
  }

  private limitUntilTrusted(socket: Socket): void {
    this.anonymous.add(socket);
    socket.once('close', () => this.anonymous.release(socket));
  }

  /**
   * Charges an unauthenticated connection for the memory that an HTTP/2 request can occupy. Counting bytes on the wire
   * would underestimate that, because HTTP/2 compresses headers.
   */
  private chargeStream(request: Http2ServerRequest, socket: Socket): void {
    const headerBytes = sumBy(request.rawHeaders, (text) => text.length + HEADER_BYTES);
    const declaredBytes = Number(request.headers['content-length']);
    const unreadBytes = declaredBytes < STREAM_WINDOW_BYTES ? declaredBytes : STREAM_WINDOW_BYTES;
    this.anonymous.charge(socket, REQUEST_BYTES + headerBytes + (request.stream.endAfterHeaders ? 0 : unreadBytes));
    // Adding a `data` listener would start consuming the body, so wait until the route handler starts reading it.
    request.once('resume', () => request.on('data', (chunk: Buffer) => this.anonymous.charge(socket, chunk.length)));
  }

  private serveHttp2(socket: Socket): void {
    this.http2.once('session', (session) => this.socketBySession.set(session, socket));
    // Close the socket when the client half-closes it. Node would keep it open while a response waits on flow control.
    socket.once('end', () => socket.destroy());
    this.http2.emit('connection', socket);
  }

  /** Without valid certificates, connections are closed rather than served unencrypted. */
  private secure(socket: Socket, tls: LoadedWebConfig['tls']): void {
    if (!tls.ok || tls.value === null) return void socket.destroy();
    const name = toConnectionKey(socket);
    this.handshakes.set(name, socket);
    socket.once('close', () => this.handshakes.delete(name));
    this.getTlsServer(tls.value).emit('connection', socket);
  }

  private getTlsServer(tls: ServerTls): TlsServer {
    if (this.tls?.of !== tls) this.tls = { of: tls, server: this.secureServer(tls) };
    return this.tls.server;
  }

  private secureServer(tls: ServerTls): TlsServer {
    const server = createTlsServer({
      ...tls.context,
      ALPNProtocols: tls.http2 ? ['h2', 'http/1.1'] : ['http/1.1'],
      requestCert: tls.clientAuth !== 'none',
      // `findClientProblem` decides which clients are accepted.
      rejectUnauthorized: false,
    });
    server.on('tlsClientError', (error, socket) => {
      this.options.log.debug('TLS handshake failed', { client: formatClient(socket), err: error });
      socket.destroy();
    });
    server.on('secureConnection', (socket) => {
      const plain = this.handshakes.get(toConnectionKey(socket));
      this.handshakes.delete(toConnectionKey(socket));
      if (plain !== undefined) this.anonymous.release(plain);
      if (this.options.requiresLogin?.()) this.limitUntilTrusted(socket);
      const problem = findClientProblem(getClientCertificate(socket), tls.clientAuth, tls.clientAllowedSans);
      if (problem !== null) {
        this.options.log.debug('TLS client rejected', { client: formatClient(socket), err: problem });
        socket.destroy();
      } else if (socket.alpnProtocol === 'h2') this.serveHttp2(socket);
      else this.http1.emit('connection', socket);
    });
    return server;
  }

  private ends(socket: Socket): void {
    const left = (this.busy.get(socket) ?? 1) - 1;
    if (this.busy.has(socket)) this.busy.set(socket, left);
    // The response may have started before `close`, without `Connection: close`.
    if (this.closing && left <= 0) socket.end(() => socket.destroy());
  }
}

function getClientCertificate(socket: TLSSocket): Parameters<typeof findClientProblem>[0] {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return null;
  return { isTrusted: socket.authorized, altNames: certificate.subjectAltName ?? '' };
}

/** Returns a key for a connection that is the same for its TLS socket and the underlying TCP socket. */
function toConnectionKey({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}

function formatClient({ remoteAddress = '', remotePort = 0 }: Socket): string {
  return formatHostPort(remoteAddress, remotePort);
}
