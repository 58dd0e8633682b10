import { readFileSync } from 'node:fs';

/** Names at which browsers reach this machine: that of the external URL, and the machine's own. Null without an
 *  external URL, because then any name can be right. */
export function readOwnHosts(externalUrl: string | undefined, hostname: string): readonly string[] | null {
  if (externalUrl === undefined || !URL.canParse(externalUrl)) return null;
  return [new URL(externalUrl).hostname, ...machineNames(hostname, readResolverConfig())];
}

/** The host name, alone and in each domain in which the machine looks up names. Source: resolv.conf(5). */
export function machineNames(hostname: string, resolverConfig: string): string[] {
  const domains = [...resolverConfig.matchAll(/^(?:search|domain)[ \t]+([^\r\n]+)/gm)].flatMap(([, list = '']) =>
    list.split(/[ \t]/).filter((domain) => domain !== ''),
  );
  return [hostname, ...domains.map((domain) => `${hostname}.${domain.replace(/\.$/, '')}`)];
}

function readResolverConfig(): string {
  try {
    return readFileSync('/etc/resolv.conf', 'utf8');
  } catch {
    return '';
  }
}
