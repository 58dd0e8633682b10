/** A host without brackets, and a port. */
export interface HostPort {
  readonly host: string;
  readonly port: string;
}

/** Splits `host:port` or `[host]:port`; null for other texts. Source: Go `net.SplitHostPort`. */
function splitHostPort(text: string): HostPort | null {
  const colon = text.lastIndexOf(':');
  if (colon === -1) return null;
  const port = text.slice(colon + 1);
  if (text.startsWith('[')) {
    const end = text.indexOf(']');
    if (end === -1 || end + 1 !== colon) return null;
    const host = text.slice(1, end);
    return host.includes('[') || /[[\]]/.test(port) ? null : { host, port };
  }
  const host = text.slice(0, colon);
  return /[:[\]]/.test(host) || /[[\]]/.test(port) ? null : { host, port };
}

/** Removes the port, if there is one. Source: Prometheus' template `stripPort`. */
export function stripPort(text: string): string {
  return splitHostPort(text)?.host ?? text;
}

/** Removes the domain: keeps the first part of a host name and the port. IP addresses stay unchanged. Source: Prometheus' template
 *  `stripDomain`. */
export function stripDomain(text: string): string {
  const { host, port } = splitHostPort(text) ?? { host: text, port: '' };
  if (isIpAddress(host)) return text;
  const name = host.split('.', 1)[0] ?? '';
  if (port === '') return name;
  return name.includes(':') ? `[${name}]:${port}` : `${name}:${port}`;
}

/** Whether the text is an IPv4 address, or an IPv6 address with or without a zone. Source: Go `netip.ParseAddr`. */
function isIpAddress(text: string): boolean {
  if (!text.includes(':')) return /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/.test(text);
  const [, address] = /^([\da-f:.]+)(?:%.+)?$/is.exec(text) ?? [];
  return address !== undefined && URL.canParse(`http://[${address}]`);
}
