import { lookup } from 'node:dns/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { AppError } from '@tocsin/common/errors/app-error';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { ANONYMOUS_LIMITS } from './anonymous-connections';
import { formatHostPort, type ListenAddress, type TcpAddress } from './listen-address';

/** The error code for a listen address that is already in use. */
const PORT_IN_USE = 'http.port-in-use';

/** Finds the addresses of a name, in the order of the system. */
type AddressesOf = (host: string) => Promise<readonly { readonly address: string; readonly family: number }[]>;

/**
 * Resolves a host name, preferring IPv4 as Go's `net.Listen` does. Many systems resolve `localhost` to `::1` first,
 * where clients of `127.0.0.1` wouldn't find the server.
 */
export async function resolveHost(
  { host, port }: TcpAddress,
  addressesOf: AddressesOf = (name) => lookup(name, { all: true }),
): Promise<TcpAddress> {
  if (host === undefined) return { host, port };
  const addresses = await addressesOf(host);
  const chosen = addresses.find(({ family }) => family === 4) ?? addresses[0];
  return { host: chosen?.address, port };
}

/** Opens a listener for each address. */
export async function listenOn(addresses: readonly ListenAddress[] = []): Promise<Listener[]> {
  const listeners: Listener[] = [];
  for (const address of addresses) listeners.push(await Listener.open(address));
  return listeners;
}

/**
 * A listening socket whose connections wait until `accept` is called.
 *
 * Like `net.Listen` and `http.Serve` in Go, this separates listening from serving: the address is known before the
 * server is created.
 */
export class Listener {
  private readonly waiting: Socket[] = [];
  private take = (socket: Socket): void => {
    socket.on('error', () => socket.destroy());
    this.waiting.push(socket);
    if (this.waiting.length > ANONYMOUS_LIMITS.smallConnections) this.waiting.shift()?.destroy();
  };

  private constructor(private readonly server: Server) {
    server.on('connection', (socket: Socket) => this.take(socket));
  }

  static async open(address: ListenAddress, addressesOf?: AddressesOf): Promise<Listener> {
    const resolved = 'fd' in address ? address : await resolveHost(address, addressesOf);
    const server = createServer({ allowHalfOpen: true, noDelay: true });
    const listener = new Listener(server);
    try {
      if (!('fd' in address) && address.orNext && address.host === undefined) await checkLocalhost(address.port);
      await listen(server, resolved);
    } catch (error) {
      const isInUse = getErrorCode(error) === 'EADDRINUSE';
      if (!isInUse || 'fd' in address) throw error;
      const { host = '', port, orNext } = address;
      if (orNext) return Listener.open({ ...address, port: port + 1 }, addressesOf);
      const reason = 'another program uses this port, or another flag of Tocsin names it, too';
      throw new AppError(PORT_IN_USE, `cannot listen on ${formatHostPort(host, port)}: ${reason}`);
    }
    return listener;
  }

  /** The actual address. For an inherited Unix socket, `host` is its path and `port` is 0. */
  get bound(): { host: string; port: number } {
    const bound = this.server.address();
    if (bound === null || typeof bound === 'string') return { host: bound ?? '', port: 0 };
    return { host: bound.address, port: bound.port };
  }

  /** Passes all queued connections, and every future connection, to `take`. */
  accept(take: (socket: Socket) => void): void {
    this.take = take;
    for (const socket of this.waiting.splice(0)) take(socket);
  }

  /** Accepts no new connections; resolves when all existing ones have ended. */
  close(): Promise<void> {
    return new Promise((resolve) => this.server.close(() => resolve()));
  }
}

function listen(server: Server, address: TcpAddress | { readonly fd: number }): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(address, resolve);
  });
}

/**
 * Throws if another program listens on this port at 127.0.0.1. macOS would still allow listening on all interfaces, but
 * clients of localhost would reach the other program.
 */
async function checkLocalhost(port: number): Promise<void> {
  const probe = createServer();
  await listen(probe, { host: '127.0.0.1', port });
  await new Promise((resolve) => probe.close(resolve));
}
