import { Resolver } from 'node:dns/promises';
import { readFile } from 'node:fs/promises';
import { getErrorCode } from '@tocsin/common/errors/error-code';
import { type Log, createFailureLog, type FailureLog } from '@tocsin/common/log/log';
import { formatHostPort } from '@tocsin/http/server/listen-address';
import type { Labels } from '@tocsin/labels/label-set';
import { ADDRESS, type DnsDiscovery, type TargetGroup, type TargetSource } from './target-group';

/** The methods of Node's resolver that are used. */
export type DnsLookup = Pick<Resolver, 'resolveSrv' | 'resolve4' | 'resolve6' | 'resolveMx' | 'resolveNs' | 'cancel'>;

/** Finds targets by DNS records. If a lookup fails, the last result for the name is kept. */
export class DnsTargets implements TargetSource {
  hasFailed = false;
  private readonly known = new Map<string, TargetGroup>();
  private lookup: DnsLookup | null = null;
  private readonly failures: ReadonlyMap<string, FailureLog>;

  constructor(
    private readonly discovery: DnsDiscovery,
    log: Log,
    private readonly open: () => DnsLookup = () => new Resolver(),
  ) {
    this.failures = new Map(discovery.names.map((name) => [name, createFailureLog(log.child({ name }))]));
  }

  async find(): Promise<readonly TargetGroup[]> {
    const resolver = parseResolverConfig(await readFile('/etc/resolv.conf', 'utf8').catch(() => ''));
    // Create a new resolver each time, because a resolver reads the list of name servers only when it is created.
    const lookup = (this.lookup = this.open());
    const { names } = this.discovery;
    const found = await Promise.all(names.map((name) => this.findOne(name, namesToTry(name, resolver), lookup)));
    this.hasFailed = found.includes(false);
    return names.flatMap((name) => this.known.get(name) ?? []);
  }

  watch(): () => void {
    return () => this.lookup?.cancel();
  }

  /** Returns false if the lookup failed. */
  private async findOne(name: string, candidates: readonly string[], lookup: DnsLookup): Promise<boolean> {
    let problem: unknown = null;
    let targets: readonly Labels[] = [];
    for (const candidate of candidates) {
      try {
        targets = await this.resolveTargets(candidate, lookup);
        problem = null;
        break;
      } catch (error) {
        const code = getErrorCode(error);
        // The name exists, but has no records of this type.
        if (code === 'ENODATA') {
          problem = null;
          break;
        }
        if (code !== 'ENOTFOUND') problem = error;
      }
    }
    if (problem !== null) {
      this.failures.get(name)?.failed('DNS lookup of targets failed, using the last result', problem);
      return false;
    }
    this.failures.get(name)?.recovered('DNS lookup of targets works again');
    this.known.set(name, { targets: targets.map((target) => ({ __meta_dns_name: name, ...target })), labels: {} });
    return true;
  }

  private async resolveTargets(name: string, lookup: DnsLookup): Promise<Labels[]> {
    const { type, port } = this.discovery;
    switch (type) {
      case 'SRV':
        return (await lookup.resolveSrv(name)).map((record) => ({
          [ADDRESS]: hostPort(record.name, record.port),
          __meta_dns_srv_record_target: `${withoutDot(record.name)}.`,
          __meta_dns_srv_record_port: String(record.port),
        }));
      case 'MX':
        return (await lookup.resolveMx(name)).map(({ exchange }) => ({
          [ADDRESS]: hostPort(exchange, port),
          __meta_dns_mx_record_target: `${withoutDot(exchange)}.`,
        }));
      case 'NS':
        return (await lookup.resolveNs(name)).map((server) => ({
          [ADDRESS]: hostPort(server, port),
          __meta_dns_ns_record_target: `${withoutDot(server)}.`,
        }));
      case 'A':
        return (await lookup.resolve4(name)).map((address) => ({ [ADDRESS]: hostPort(address, port) }));
      case 'AAAA':
        return (await lookup.resolve6(name)).map((address) => ({ [ADDRESS]: hostPort(address, port) }));
    }
  }
}

function hostPort(host: string, port: number): string {
  return formatHostPort(withoutDot(host), port);
}

/** Without the trailing dot of a fully qualified name. */
function withoutDot(name: string): string {
  return name.replace(/\.$/, '');
}

/** How names are looked up. Source: `/etc/resolv.conf`. */
interface ResolverConfig {
  /** Domains that are appended to names. */
  readonly search: readonly string[];
  /** Names with at least this many dots are first tried as they are. Defaults to 1. */
  readonly dots: number;
}

export function parseResolverConfig(text: string): ResolverConfig {
  let search: readonly string[] = [];
  let dots = 1;
  for (const line of text.split('\n')) {
    const [keyword, ...values] = line.trim().split(/\s+/);
    // If there are several `search` or `domain` lines, the last line wins.
    if (keyword === 'search' || keyword === 'domain') search = values;
    if (keyword !== 'options') continue;
    const option = values.map((value) => /^ndots:(\d+)$/.exec(value)?.[1]).find((value) => value !== undefined);
    if (option !== undefined) dots = Math.min(Number(option), 15);
  }
  return { search, dots };
}

/** The names to look up, in order. A name with a trailing dot is fully qualified. */
export function namesToTry(name: string, { search, dots }: ResolverConfig): string[] {
  if (name.endsWith('.')) return [name];
  const longer = search.map((domain) => `${name}.${domain.replace(/^\.|\.$/g, '')}`);
  return name.split('.').length > dots ? [name, ...longer] : [...longer, name];
}
