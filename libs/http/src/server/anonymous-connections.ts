import { FairSet, toClientKey } from './fair-set';

/** The limits on connections of one server that have not authenticated yet. Together they allow about 100 MiB. */
export const ANONYMOUS_LIMITS = {
  /** The most connections under `smallBytes`. It leaves room for other files even with a limit of 1,024 descriptors. */
  smallConnections: 512,
  /** A connection that has used more memory than this counts toward `largeConnections` instead. */
  smallBytes: 64 * 1024,
  largeConnections: 32,
  /** A connection is closed above this size. It fits the longest headers, or Slack's request for a button click. */
  largeBytes: 2 * 1024 * 1024,
} as const;

/** The part of a socket that the limits need. */
export interface Connection {
  readonly remoteAddress?: string | undefined;
  destroy(): unknown;
}

/**
 * Limits the connections that have not sent a valid password yet, and the memory that they can use.
 *
 * At a limit, it closes the oldest connection of the client that has the most. Rejecting the newest one instead would
 * let idle connections keep everyone else out.
 */
export class AnonymousConnections {
  private readonly small = new FairSet<Connection>(ANONYMOUS_LIMITS.smallConnections);
  private readonly large = new FairSet<Connection>(ANONYMOUS_LIMITS.largeConnections);
  private readonly bytesByConnection = new Map<Connection, number>();

  add(connection: Connection): void {
    this.bytesByConnection.set(connection, 0);
    this.addTo(this.small, connection);
  }

  /** Lifts the limits from a connection, because it has authenticated or closed. */
  release(connection: Connection): void {
    this.bytesByConnection.delete(connection);
    this.small.delete(connection);
    this.large.delete(connection);
  }

  has(connection: Connection): boolean {
    return this.bytesByConnection.has(connection);
  }

  isLarge(connection: Connection): boolean {
    return (this.bytesByConnection.get(connection) ?? 0) > ANONYMOUS_LIMITS.smallBytes;
  }

  /** Adds to a connection's memory usage. If that exceeds a limit, closes this connection or an older large one. */
  charge(connection: Connection, bytes: number): void {
    const before = this.bytesByConnection.get(connection);
    if (before === undefined) return;
    const total = before + bytes;
    this.bytesByConnection.set(connection, total);
    if (total > ANONYMOUS_LIMITS.largeBytes) this.close(connection);
    else if (this.isLarge(connection) && this.small.delete(connection)) this.addTo(this.large, connection);
  }

  private addTo(set: FairSet<Connection>, connection: Connection): void {
    const displaced = set.add(connection, toClientKey(connection.remoteAddress ?? ''));
    if (displaced !== null) this.close(displaced);
  }

  private close(connection: Connection): void {
    this.release(connection);
    connection.destroy();
  }
}
