import { BlockList, isIP, type LookupFunction } from 'node:net';
import { lookupName } from '@tocsin/common/network/name-lookup.client';

export interface EgressRules {
  /** Names (`hooks.slack.com`), domains (`*.slack.com`), addresses and ranges (`10.1.0.0/16`). Empty: all hosts. */
  readonly allowedHosts: readonly string[];
  /** Whether to refuse addresses of this machine, private networks and cloud metadata, unless `allowedHosts` contains the address
   *  or its range. */
  readonly refusePrivate: boolean;
}

/** Source: IANA special-purpose address registries, and the metadata addresses of clouds. */
const PRIVATE = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.0.0.0/24',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '224.0.0.0/3',
  '168.63.129.16/32',
  '::/96',
  '64:ff9b:1::/48',
  'fc00::/7',
  'fe80::/10',
  'fec0::/10',
  'ff00::/8',
];

/** The policy for these rules, or the entries that are neither hosts nor ranges. */
export function egressPolicy(rules: EgressRules): { ok: true; policy: EgressPolicy } | { ok: false; wrong: string[] } {
  const allowed = new BlockList();
  const forbidden = new BlockList();
  const names: string[] = [];
  const wrong: string[] = [];
  for (const entry of rules.allowedHosts) {
    const text = entry.trim().toLowerCase();
    if (isName(text)) names.push(text);
    else if (!addRange(allowed, text)) wrong.push(entry);
  }
  if (wrong.length > 0) return { ok: false, wrong };
  for (const range of PRIVATE) addRange(forbidden, range);
  const isListed = rules.allowedHosts.length > 0;
  const refusal = (rawHost: string, rawAddress: string | null): string | null => {
    const host = bare(rawHost);
    const address = rawAddress ?? (isIP(host) === 0 ? null : host);
    if (address !== null && has(allowed, address)) return null;
    if (isListed && !names.some((name) => matches(name, host))) return `${host} is not an allowed host`;
    if (!rules.refusePrivate || address === null || !has(forbidden, address)) return null;
    return address === host ? `${host} is a private address` : `${host} resolves to the private address ${address}`;
  };
  return { ok: true, policy: { refusal } };
}

function isName(text: string): boolean {
  const labels = text.replace(/^\*\./, '').split('.');
  const isDotted = labels.every((label) => /^[a-z0-9_](?:[a-z0-9_-]*[a-z0-9_])?$/.test(label));
  // If the last part is a number, it is an address.
  return isDotted && !/^\d+$/.test(labels.at(-1) ?? '');
}

function matches(name: string, host: string): boolean {
  return name.startsWith('*.') ? host.endsWith(name.slice(1)) : host === name;
}

function addRange(list: BlockList, text: string): boolean {
  const [network = '', bits, ...rest] = bare(text).split('/');
  const version = isIP(network);
  const width = version === 6 ? 128 : 32;
  const prefix = bits === undefined ? width : Number(bits);
  if (version === 0 || rest.length > 0 || !/^\d+$/.test(String(bits ?? width)) || prefix > width) return false;
  list.addSubnet(network, prefix, version === 6 ? 'ipv6' : 'ipv4');
  return true;
}

function has(list: BlockList, addressOrZoned: string): boolean {
  // A list contains no address with a zone, such as `::1%lo`.
  const address = addressOrZoned.replace(/%[^]*$/, '');
  if (isIP(address) !== 6) return list.check(address, 'ipv4');
  // The same host can have an IPv6 address that contains its IPv4 address.
  const ipv4 = embeddedIpv4(address);
  return list.check(address, 'ipv6') || (ipv4 !== null && list.check(ipv4, 'ipv4'));
}

/** Removes the brackets of an IPv6 address and the final dot of a name. */
function bare(host: string): string {
  return host
    .replace(/^\[|\](?=\/|$)/g, '')
    .replace(/\.$/, '')
    .toLowerCase();
}

/** Decides where requests may be sent. Checked for each connection, with the address of the host. */
export interface EgressPolicy {
  /** Why nothing may be sent to a host at this address; null if it may. The address is null if a proxy looks it up. */
  refusal(host: string, address: string | null): string | null;
}

export class EgressRefused extends Error {
  readonly code = 'ERR_EGRESS_REFUSED';
}

/** Looks up names and returns only the addresses that the policy allows. */
export function lookupWithin(policy: EgressPolicy, lookup: LookupFunction = lookupName): LookupFunction {
  return (host, options, callback) => {
    lookup(host, { ...options, all: true }, (error, answer) => {
      if (error !== null) return callback(error, '');
      const found = typeof answer === 'string' ? [{ address: answer, family: isIP(answer) }] : answer;
      const refusals = found.map(({ address }) => policy.refusal(host, address));
      const allowed = found.filter((_, at) => refusals[at] === null);
      const [first] = allowed;
      if (first === undefined) return callback(new EgressRefused(refusals[0] ?? `${host} has no address`), '');
      if (options.all === true) return callback(null, allowed);
      return callback(null, first.address, first.family);
    });
  };
}

/** Throws `EgressRefused` if `host` is an address that the policy refuses. Addresses are not looked up. */
export function checkAddress(policy: EgressPolicy, host: string): void {
  const refusal = isIP(bare(host)) === 0 ? null : policy.refusal(host, null);
  if (refusal !== null) throw new EgressRefused(refusal);
}

/** The IPv4 address in a mapped, NAT64 or 6to4 address; null for any other. Source: RFC 4291, RFC 6052, RFC 3056. */
export function embeddedIpv4(ipv6: string): string | null {
  const groups = groupsOf(ipv6);
  const starts = (...prefix: readonly number[]): boolean => prefix.every((group, at) => groups[at] === group);
  if (starts(0, 0, 0, 0, 0, 0xffff) || starts(0x64, 0xff9b, 0, 0, 0, 0)) return dotted(groups[6], groups[7]);
  return starts(0x2002) ? dotted(groups[1], groups[2]) : null;
}

/** The eight groups of an IPv6 address. */
function groupsOf(ipv6: string): number[] {
  const text = ipv6
    .replace(/%[^]*$/, '')
    .replace(/(?<!\d)(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_, ...bytes: string[]) => `${pair(bytes, 0)}:${pair(bytes, 2)}`);
  const [front = [], back = []] = text
    .split('::')
    .map((part) => (part === '' ? [] : part.split(':').map((group) => parseInt(group, 16))));
  return [...front, ...Array.from({ length: 8 - front.length - back.length }, () => 0), ...back];
}

function pair(bytes: readonly string[], at: number): string {
  return (Number(bytes[at]) * 256 + Number(bytes[at + 1])).toString(16);
}

function dotted(high = 0, low = 0): string {
  return [high >> 8, high & 255, low >> 8, low & 255].join('.');
}
