import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { lookupName } from '@tocsin/common/network/name-lookup.client';
import { checkAddress, type EgressPolicy, lookupWithin } from '@tocsin/http/client/egress.client';
import type { TlsConnect } from '@tocsin/http/client/tls-options.client';
import type { SmtpServer } from './smtp-server';

export interface Reach {
  /** Hosts that mail servers may have. Default: all. */
  readonly egress?: EgressPolicy;
  /** Default: that of all connections. */
  readonly lookup?: LookupFunction;
}

/** The certificate is checked for the host name, not for the IP address. */
export function tlsFor({ host }: SmtpServer, tls: TlsConnect): TlsConnect {
  return isIP(host) === 0 ? { servername: host, ...tls } : tls;
}

/** Connects to the first address of the host that responds, with implicit TLS if configured. Rejects with `EgressRefused`, with
 *  the connection error, or if it is aborted. */
export async function smtpSocket(
  server: SmtpServer,
  tls: TlsConnect,
  { egress, lookup: plainLookup = lookupName }: Reach,
  signal: AbortSignal,
): Promise<Socket> {
  const { host, port, implicitTls } = server;
  signal.throwIfAborted();
  if (egress !== undefined) checkAddress(egress, host);
  const lookup = egress === undefined ? plainLookup : lookupWithin(egress, plainLookup);
  const options = { host, port, lookup };
  const socket = implicitTls ? connectTls({ ...tlsFor(server, tls), ...options }) : connect(options);
  const abort = (): void => void socket.destroy(new Error('aborted'));
  signal.addEventListener('abort', abort);
  try {
    return await new Promise<Socket>((resolve, reject) => {
      socket.once('error', reject);
      socket.once('close', () => reject(new Error('connection closed')));
      socket.once(implicitTls ? 'secureConnect' : 'connect', () => {
        socket.off('error', reject);
        resolve(socket);
      });
    });
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
