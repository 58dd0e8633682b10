import { isIP } from 'node:net';
import { checkServerIdentity, type ConnectionOptions, createSecureContext, type SecureContextOptions } from 'node:tls';
import { lookupName } from '@tocsin/common/network/name-lookup';
import { PROTECTED_MODE } from '@tocsin/common/errors/redis-unreachable';
import { Cluster, Command, Redis, type RedisOptions } from 'ioredis';
import { getBackoffMs } from '@tocsin/common/time/backoff';
import type { RedisClient } from './lua-command.loader';
import { openPasswordFile, type RedisCredentials } from './redis-credentials';
import { redisKeys } from './redis-keys';
import { parseRedisUrl, type RedisAddress, type RedisTarget } from './redis-url';

// ioredis has a class that extends `String`, which puts `String.prototype` into V8's slow mode. `charCodeAt` then takes
// ten times as long in the whole thread. Listing the properties of an object with this prototype ends that mode.
for (const name in Object.create(String.prototype)) void name;

/** Where and how to connect to Redis. */
export interface RedisEndpoint {
  url: string;
  /**
   * The key prefix. In a Redis Cluster, keyless commands such as `TIME` go to the node that owns it, or else to any
   * node.
   */
  prefix?: string;
  /** The certificates for a `rediss://` URL. By default, the system's CAs and no client certificate. */
  tls?: { current(): SecureContextOptions & { servername?: string | undefined } };
  /** Credentials in addition to those in the URL. */
  credentials?: Partial<RedisCredentials> | undefined;
}

/** The options of ioredis, except the one that changes the types of replies. */
export type RedisClientOptions = Omit<RedisOptions, 'replyMapping'>;

const CONNECT_TIMEOUT_MS = 3_000;
/** The time limit for connecting to a sentinel and asking it for the master. It includes the connect timeout. */
const SENTINEL_TIMEOUT_MS = CONNECT_TIMEOUT_MS + 2_000;

/** Returns the exponential backoff before the nth attempt to reconnect, ms. */
export function reconnectDelayMs(attempt: number): number {
  return getBackoffMs(attempt, { firstMs: 50, maxMs: 2_000 });
}

/** Connects to one server, to the master that sentinels name, or to a Redis Cluster. */
export function openRedis(
  { url, prefix, tls, credentials = {} }: RedisEndpoint,
  options: RedisClientOptions,
): RedisClient {
  const target = parseRedisUrl(url);
  const password = openPasswordFile(credentials.passwordFile) ?? target.password;
  const common: RedisClientOptions = {
    connectTimeout: CONNECT_TIMEOUT_MS,
    retryStrategy: reconnectDelayMs,
    // The ready check needs INFO, which some servers deny. Without it, commands fail while Redis is loading its data.
    enableReadyCheck: false,
    ...options,
    ...(target.username !== undefined && { username: target.username }),
    ...(password !== undefined && { password }),
    ...(target.tls && { tls: tlsOptions(target, tls) }),
  };
  switch (target.kind) {
    case 'single':
      return reportProtectedMode(new Redis({ ...common, ...target.node, db: target.db }));
    case 'sentinel':
      return reportProtectedMode(
        new Redis({
          ...common,
          db: target.db,
          sentinels: [...target.sentinels],
          name: target.master,
          // Don't default to the URL's username, because sentinels rarely have ACL users. The URL's password is a safe
          // default, because a sentinel that requires no password accepts any password.
          sentinelUsername: credentials.sentinelUsername,
          sentinelPassword:
            openPasswordFile(credentials.sentinelPasswordFile) ?? (credentials.sentinelPassword || password),
          // A sentinel that hangs still accepts connections.
          sentinelCommandTimeout: SENTINEL_TIMEOUT_MS,
          sentinelRetryStrategy: reconnectDelayMs,
          ...(common.tls && { enableTLSForSentinelMode: true, sentinelTLS: common.tls }),
        }),
      );
    case 'cluster':
      return openCluster(target.nodes, common, prefix);
  }
}

/**
 * Makes a client emit an error if Redis rejects it because of protected mode. ioredis ignores that reply during its
 * handshake, or mistakes its wording for a harmless one and prints "a password was supplied" at every attempt.
 */
function reportProtectedMode(client: Redis): Redis {
  // Unlike the option `reconnectOnError`, this method also sees the error replies of the handshake.
  const handleErrorReply = client.handleReconnection.bind(client);
  client.handleReconnection = (error, command) => {
    if (error.message.startsWith('DENIED ')) {
      error.message = PROTECTED_MODE;
      client.emit('error', error);
    }
    handleErrorReply(error, command);
  };
  return client;
}

function openCluster(
  nodes: readonly RedisAddress[],
  { commandTimeout, ...redisOptions }: RedisClientOptions,
  prefix: string | undefined,
): Cluster {
  const isForCommands = commandTimeout !== undefined;
  const cluster = new Cluster([...nodes], {
    redisOptions,
    clusterRetryStrategy: reconnectDelayMs,
    enableReadyCheck: false,
    // Ignore DNS errors here. Otherwise, one host that doesn't resolve would keep ioredis from trying the other hosts.
    dnsLookup: (host, done) => lookupName(host, {}, (error, address) => done(null, error ? host : String(address))),
    ...(isForCommands && { retryDelayOnFailover: 0 }), // do not repeat commands after a failure
  });
  addCauses(cluster);
  if (!isForCommands) return cluster;
  const dataSlot = prefix === undefined ? null : new Command('get', [redisKeys(prefix).epoch()]).getSlot();
  const send = cluster.sendCommand.bind(cluster);
  cluster.sendCommand = (command: Command, stream, node?: unknown) => {
    // The option `commandTimeout` applies to connected nodes. Without this, commands would wait forever for the
    // cluster.
    command.setTimeout(commandTimeout);
    const isForAnyNode = node === undefined && command.getKeys().length === 0;
    return send(command, stream, isForAnyNode && dataSlot !== null ? { slot: dataSlot } : node);
  };
  return cluster;
}

/** ioredis's connection to a cluster node. ioredis duplicates it to discover the cluster's topology. */
interface ClusterNode {
  duplicate: (options?: object) => Redis;
}

/** If no node can be reached, the client's error does not say why. This adds the reason as its cause. */
function addCauses(cluster: Cluster): void {
  let connectionError: unknown;
  cluster.on('+node', (node: ClusterNode) => {
    const duplicate = node.duplicate.bind(node);
    node.duplicate = (options) =>
      reportProtectedMode(duplicate(options)).on('error', (error: unknown) => (connectionError = error));
  });
  cluster.on('error', (error: Error & { lastNodeError?: Error }) => {
    const { lastNodeError } = error;
    error.cause = lastNodeError?.message === 'Connection is closed.' ? connectionError : lastNodeError;
  });
}

/**
 * Returns TLS options that ioredis reads again for each connection, so that new connections use a renewed certificate.
 */
function tlsOptions(target: RedisTarget, certificates: RedisEndpoint['tls']): ConnectionOptions {
  const hosts = listAddresses(target).map(({ host }) => host);
  let usable = certificates?.current() ?? {};
  const { servername } = usable;
  return {
    get secureContext() {
      try {
        usable = certificates?.current() ?? usable;
      } catch {
        // The files are being replaced.
      }
      return createSecureContext(usable);
    },
    // Clusters and sentinels may list servers by IP address although their certificates are for names.
    checkServerIdentity: (host, certificate) => {
      if (servername !== undefined) return checkServerIdentity(servername, certificate);
      const isOfUrl = hosts.some((known) => checkServerIdentity(known, certificate) === undefined);
      return isOfUrl ? undefined : checkServerIdentity(host, certificate);
    },
    // Some providers have many servers behind one address, and choose by this name (SNI).
    ...(target.kind === 'single' && isIP(target.node.host) === 0 && { servername: target.node.host }),
    ...(servername !== undefined && isIP(servername) === 0 && { servername }),
  };
}

function listAddresses(target: RedisTarget): readonly RedisAddress[] {
  switch (target.kind) {
    case 'single':
      return [target.node];
    case 'sentinel':
      return target.sentinels;
    case 'cluster':
      return target.nodes;
  }
}
