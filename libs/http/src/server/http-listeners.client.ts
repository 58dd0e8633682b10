import { createServer, type RequestListener, type Server, type ServerOptions } from 'node:http';
import { createServer as createHttp2Server, type Http2Server, type ServerHttp2Session } from 'node:http2';
import type { Socket } from 'node:net';
import { createServer as createTlsServer, type Server as TlsServer, type TLSSocket } from 'node:tls';
import type { Log } from '@tocsin/common/log/log';
import { clientProblem } from './client-certificate';
import { hostPort } from './listen-address';
import type { Listener } from './listener.client';
import type { LoadedWebConfig, ServerTls } from './web-config.loader';

/** How long idle connections stay open, ms. Longer than in clients (Prometheus: 5 minutes), so that the server does not close a
 *  connection while a client starts a request. */
const KEEP_ALIVE_MS = 360_000;

/** As in Go. Queries with filters can be long. */
const MAX_HEADER_BYTES = 1024 * 1024;

/** On close, how long to wait for the rest of requests that have started to arrive, ms. */
const REST_OF_REQUEST_MS = 1_000;

export interface HttpListenersOptions {
  /** For HTTP/2, it gets Node's compatible objects. */
  readonly handle: RequestListener;
  /** Null: plain HTTP. Otherwise returns the TLS settings for a new connection. */
  readonly secure: null | (() => LoadedWebConfig['tls']);
  readonly log: Log;
  /** Limits of HTTP/1 connections. For tests. */
  readonly http1?: ServerOptions;
}

/** An HTTP/1 or HTTP/2 request. */
interface RunningRequest {
  /** Whether it has arrived completely. */
  readonly complete: boolean;
  destroy(): unknown;
}

/**
 * Accepts connections at any number of addresses, with or without TLS, and closes without interrupting responses.
 *
 * Listeners pass each connection to a server for its protocol. Changed TLS settings therefore apply to the next connection, while the
 * listeners stay open.
 */
export class HttpListeners {
  private readonly listeners: Listener[] = [];
  private readonly http1: Server;
  private readonly http2: Http2Server;
  /** For the current TLS settings. */
  private tls: { readonly of: ServerTls; readonly server: TlsServer } | null = null;

  private readonly sockets = new Set<Socket>();
  /** Connections during the TLS handshake, by `nameOf`. */
  private readonly handshakes = new Map<string, Socket>();
  /** HTTP/1 connections with their number of running requests. */
  private readonly busy = new Map<Socket, number>();
  private readonly sessions = new Set<ServerHttp2Session>();
  private readonly requests = new Set<RunningRequest>();
  private closing = false;

  constructor(private readonly options: HttpListenersOptions) {
    this.http1 = createServer({ keepAliveTimeout: KEEP_ALIVE_MS, maxHeaderSize: MAX_HEADER_BYTES, ...options.http1 });
    this.http1.on('connection', (socket: Socket) => {
      this.busy.set(socket, 0);
      socket.once('close', () => this.busy.delete(socket));
    });
    this.http1.on('request', (request, response) => {
      this.requests.add(request);
      const { socket } = request;
      this.busy.set(socket, (this.busy.get(socket) ?? 0) + 1);
      response.once('close', () => {
        this.requests.delete(request);
        this.ends(socket);
      });
      options.handle(request, response);
    });
    // Starts the time limits of the server, which does not listen itself.
    this.http1.emit('listening');

    this.http2 = createHttp2Server({ maxSendHeaderBlockLength: MAX_HEADER_BYTES });
    this.http2.on('session', (session) => {
      this.sessions.add(session);
      session.once('close', () => this.sessions.delete(session));
      session.setTimeout(KEEP_ALIVE_MS, () => session.close());
    });
    this.http2.on('request', (request, response) => {
      this.requests.add(request);
      response.once('close', () => this.requests.delete(request));
      (options.handle as unknown as (...both: [typeof request, typeof response]) => void)(request, response);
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
    if (this.options.secure === null) this.http1.emit('connection', socket);
    else this.secure(socket, this.options.secure());
  }

  /** Without valid certificates, connections are closed rather than served unencrypted. */
  private secure(socket: Socket, tls: LoadedWebConfig['tls']): void {
    if (!tls.ok || tls.value === null) return void socket.destroy();
    const name = nameOf(socket);
    this.handshakes.set(name, socket);
    socket.once('close', () => this.handshakes.delete(name));
    this.serverOf(tls.value).emit('connection', socket);
  }

  private serverOf(tls: ServerTls): TlsServer {
    if (this.tls?.of !== tls) this.tls = { of: tls, server: this.secureServer(tls) };
    return this.tls.server;
  }

  private secureServer(tls: ServerTls): TlsServer {
    const server = createTlsServer({
      ...tls.context,
      ALPNProtocols: tls.http2 ? ['h2', 'http/1.1'] : ['http/1.1'],
      requestCert: tls.clientAuth !== 'none',
      // `clientProblem` decides which clients are accepted.
      rejectUnauthorized: false,
    });
    server.on('tlsClientError', (error, socket) => {
      this.options.log.debug('TLS handshake failed', { client: clientOf(socket), err: error });
      socket.destroy();
    });
    server.on('secureConnection', (socket) => {
      this.handshakes.delete(nameOf(socket));
      const problem = clientProblem(certificateOf(socket), tls.clientAuth, tls.clientAllowedSans);
      if (problem !== null) {
        this.options.log.debug('TLS client refused', { client: clientOf(socket), err: problem });
        socket.destroy();
      } else if (socket.alpnProtocol === 'h2') this.http2.emit('connection', socket);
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

function certificateOf(socket: TLSSocket): Parameters<typeof clientProblem>[0] {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return null;
  return { isTrusted: socket.authorized, altNames: certificate.subjectAltName ?? '' };
}

/** Identifies a connection. The TLS socket and the plain one have the same addresses. */
function nameOf({ remoteAddress, remotePort, localAddress, localPort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress} ${localPort}`;
}

function clientOf({ remoteAddress = '', remotePort = 0 }: Socket): string {
  return hostPort(remoteAddress, remotePort);
}
