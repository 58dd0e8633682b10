/** A header that the web UI sends. Other origins can send it only if CORS allows them to use the API. */
const PAGE_HEADER = 'x-tocsin-page';

const PROXY_HEADERS = ['x-forwarded-for', 'forwarded', 'via', 'x-real-ip'];

/** The content types that browsers send across origins without a preflight. Source: the Fetch standard. */
const SIMPLE_TYPES: ReadonlySet<string> = new Set([
  '',
  'application/x-www-form-urlencoded',
  'multipart/form-data',
  'text/plain',
]);

interface RequestHeaders {
  readonly origin?: string | undefined;
  readonly host?: string | undefined;
  readonly 'content-type'?: string | undefined;
  readonly 'access-control-request-method'?: string | undefined;
  readonly 'access-control-request-headers'?: string | undefined;
  readonly [name: string]: string | readonly string[] | undefined;
}

/** Domains that the public DNS does not have. Source: RFC 6762, appendix G; RFC 6761; Kubernetes, names of services. */
const PRIVATE_DOMAINS = /\.(?:localhost|local|internal|intranet|private|corp|home|lan|svc|home\.arpa)$/;

/**
 * Returns whether a browser sent a request on behalf of another origin, to prevent cross-site request forgery (CSRF).
 * Only browsers send `Sec-Fetch-Site` and `Origin`.
 *
 * `allowed` returns the URLs whose origins count as the server's own. `hosts` lists the server's public names, or is
 * null to allow any. It defends against DNS rebinding, in which attackers point their own name at this server, so that
 * the browser considers their site and the server to be the same origin.
 */
export function isFromOtherOrigin(
  method: string,
  headers: RequestHeaders,
  allowed: () => readonly string[],
  hosts: readonly string[] | null,
): boolean {
  const { origin = '', host = '' } = headers;
  const site = headers['sec-fetch-site'];
  if (matchesOrigin(origin, allowed())) return false;
  // This check comes first, because after DNS rebinding, the attacker's site can send any other header.
  if (matchesOrigin(origin, [`http://${host}`]) && canBeRebound(new URL(origin), hosts)) return true;
  if (site === 'same-origin' || site === 'none' || (site === undefined && origin === '')) return false;
  if (site !== undefined) return true;
  // Over plain HTTP, browsers send only `Origin`.
  const forwardedHost = String(headers['x-forwarded-host'] ?? '').split(',')[0] ?? '';
  // Any site can make browsers send `Origin: null`, which the web UI never does.
  if (!URL.canParse(origin)) return true;
  const { protocol } = new URL(origin);
  if (matchesOrigin(origin, [`${protocol}//${host}`, `${protocol}//${forwardedHost.trim()}`])) return false;
  // `Origin` doesn't match `Host`, but a reverse proxy may have rewritten `Host`. Accept the request if it is of a kind
  // that needs a CORS preflight: another origin would have failed the preflight, so the request must be same-origin.
  // This can't detect DNS rebinding behind a proxy, which only the proxy can prevent.
  return !(
    PAGE_HEADER in headers ||
    (PROXY_HEADERS.some((name) => name in headers) && needsPreflight(method, headers))
  );
}

/**
 * Returns whether a read over plain HTTP may come from a web page whose name an attacker has pointed to this server.
 *
 * Such a request has no `Origin`, so only its `Host` gives it away. The parameters are those of `isFromOtherOrigin`.
 */
export function mayBeRebound(
  headers: RequestHeaders,
  allowed: () => readonly string[],
  hosts: readonly string[] | null,
): boolean {
  if (hosts === null || headers.host === undefined || isKnownProgram(headers)) return false;
  const url = URL.parse(`http://${headers.host}`);
  if (url === null) return true;
  if (!canBeRebound(url, hosts)) return false;
  const allowedHosts = allowed().flatMap((one) => URL.parse(one)?.hostname ?? []);
  return canBeRebound(url, allowedHosts);
}

/**
 * Returns whether a request comes from Tocsin or from Go's HTTP client, which Prometheus, amtool, and Grafana use.
 *
 * Go's client sends exactly `Accept-Encoding: gzip`, and Tocsin omits the header. Browsers do neither, and scripts
 * can't change that header. A proxy might rewrite it, so requests with a browser's `Accept-Language` never count.
 */
function isKnownProgram(headers: RequestHeaders): boolean {
  if (headers['accept-language'] !== undefined) return false;
  const encoding = headers['accept-encoding'];
  if (encoding !== undefined) return encoding === 'gzip';
  return String(headers['user-agent']).startsWith('Tocsin/');
}

/** Whether one of the URLs has this origin. */
export function matchesOrigin(origin: string, urls: readonly string[]): boolean {
  return (
    URL.canParse(origin) && urls.some((url) => URL.canParse(url) && new URL(url).origin === new URL(origin).origin)
  );
}

/**
 * Returns whether a URL's host is a public DNS name that isn't in `hosts`, so an attacker could have pointed it at this
 * server. This only matters for plain HTTP, because with HTTPS the certificate wouldn't match the attacker's name.
 */
function canBeRebound({ hostname }: URL, hosts: readonly string[] | null): boolean {
  if (hosts === null) return false;
  const name = hostname.replace(/\.$/, '');
  // The last part of an IPv4 address is a number, and an IPv6 address has no dots.
  const isPublic = /\.(?!\d+$)[^.]+$/.test(name) && !PRIVATE_DOMAINS.test(name);
  return isPublic && !hosts.some((host) => host.toLowerCase() === name);
}

function needsPreflight(method: string, headers: RequestHeaders): boolean {
  const [type = ''] = (headers['content-type'] ?? '').split(';');
  return method !== 'POST' || !SIMPLE_TYPES.has(type.trim().toLowerCase());
}

const allowedMethods: ReadonlySet<string> = new Set(['GET', 'POST', 'HEAD', 'DELETE', 'PUT', 'OPTIONS']);

/** Whether another origin may use the API through CORS, and whether the browser may add its saved credentials. */
export type CorsAccess = 'none' | 'without credentials' | 'with credentials';

/** Returns the CORS headers for a response, and whether the request is a preflight. */
export function corsHeaders(
  method: string,
  headers: RequestHeaders,
  access: CorsAccess,
): { isPreflight: boolean; headers: Record<string, string> } {
  const { origin = '', 'access-control-request-method': wanted = '' } = headers;
  const isPreflight = method === 'OPTIONS' && wanted !== '';
  const responseHeaders: Record<string, string> = {
    Vary: isPreflight ? 'Origin, Access-Control-Request-Method, Access-Control-Request-Headers' : 'Origin',
  };
  if (access === 'none' || origin === '' || !allowedMethods.has(isPreflight ? wanted : method)) {
    return { isPreflight, headers: responseHeaders };
  }
  responseHeaders['Access-Control-Allow-Origin'] = origin;
  if (access === 'with credentials') responseHeaders['Access-Control-Allow-Credentials'] = 'true';
  if (isPreflight) {
    responseHeaders['Access-Control-Allow-Methods'] = wanted;
    const names = headers['access-control-request-headers'] ?? '';
    if (names !== '') responseHeaders['Access-Control-Allow-Headers'] = names;
    // Otherwise browsers ask again after five seconds.
    responseHeaders['Access-Control-Max-Age'] = '600';
  }
  return { isPreflight, headers: responseHeaders };
}
