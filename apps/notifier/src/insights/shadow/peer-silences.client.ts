import { Injectable } from '@nestjs/common';
import { indexBy } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { HttpClient, HttpClientOptions } from '@tocsin/http/client/http-client';
import { DEFAULT_HTTP_CONFIG, NO_TLS_CONFIG } from '@tocsin/http/client/http-config';
import { AddressOptions } from '../../addresses/address-options';
import { ServerUrls } from '../../addresses/server-urls';
import type { Silence } from '../../suppression/silences/silence';

/** The flag that names running Alertmanagers from which silences can be imported. */
export abstract class PeerOptions {
  /** The gossip addresses of Alertmanagers, as `HOST:PORT`. Default: none. Source: `--cluster.peer`. */
  abstract readonly clusterPeers?: readonly string[];
}

/** The silences of the peers that responded, or one reason for each request if none did. */
type PeerSilences =
  | { readonly ok: true; readonly silences: readonly Silence[] }
  | { readonly ok: false; readonly reasons: readonly string[] };

const ALERTMANAGER_PORT = 9093;
const LIMITS = { timeoutMs: 10_000, maxBodyBytes: 128 * 1024 * 1024 };

/**
 * HTTP settings that skip certificate verification, because a peer's certificate rarely contains its pod's name. That
 * is acceptable, because the request has no secrets and is also tried over plain HTTP.
 */
const UNVERIFIED_TLS = { ...DEFAULT_HTTP_CONFIG, tls: { ...NO_TLS_CONFIG, insecureSkipVerify: true } };

/** Reads the silences of the Alertmanagers that this notifier replaces in a rolling update. */
@Injectable()
export class PeerSilencesClient {
  constructor(
    private readonly options: PeerOptions,
    private readonly address: AddressOptions,
    private readonly urls: ServerUrls,
    private readonly http: HttpClientOptions,
  ) {}

  get hasPeers(): boolean {
    return (this.options.clusterPeers ?? []).length > 0;
  }

  /** Asks all peers at the same time, and returns the newest version of each silence, including expired ones. */
  async read(): Promise<PeerSilences> {
    const client = new HttpClient(UNVERIFIED_TLS, this.http);
    const results = await Promise.all(this.listUrls().map((url) => readPeer(client, url)));
    await client.close();
    const reasons = results.flatMap((result) => (result.ok ? [] : result.reasons));
    if (reasons.length === results.length) return { ok: false, reasons };
    const versions = results.flatMap((result) => (result.ok ? result.silences : []));
    versions.sort(ascending('updatedAtMs'));
    const newestById = indexBy(versions, 'id');
    return { ok: true, silences: [...newestById.values()] };
  }

  /**
   * Lists the HTTP and HTTPS URLs of each peer's silences API. It assumes that the peers were started with the same
   * flags as this notifier, and so have the same port and route prefix.
   */
  private listUrls(): string[] {
    const [listen] = this.address.listen;
    const port = listen !== undefined && 'port' in listen ? listen.port : ALERTMANAGER_PORT;
    const hosts = new Set(this.options.clusterPeers?.map((peer) => peer.replace(/:\d+$/, '')));
    const path = `${this.urls.routePrefix}/api/v2/silences`;
    return [...hosts].flatMap((host) => [`http://${host}:${port}${path}`, `https://${host}:${port}${path}`]);
  }
}

async function readPeer(client: HttpClient, url: string): Promise<PeerSilences> {
  const { parseSilenceList } = await import('./peer-silences.schema');
  const fail = (reason: string): PeerSilences => ({ ok: false, reasons: [`${url}: ${reason}`] });
  const response = await client.request('GET', url, LIMITS);
  if (response.kind === 'error') return fail(response.message);
  if (response.status !== 200) return fail(`status ${response.status}`);
  const silences = parseSilenceList(response.body);
  return silences === null ? fail('the response is not a list of silences') : { ok: true, silences };
}
