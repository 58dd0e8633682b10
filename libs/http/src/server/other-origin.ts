/** Sent by Tocsin's own page. Pages of other origins can send it only if they may use the API. */
const PAGE_HEADER = 'x-tocsin-page';

const PROXY_HEADERS = ['x-forwarded-for', 'forwarded', 'via', 'x-real-ip'];

/** Types that pages can send to other origins without a preflight. Source: Fetch, CORS. */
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
 * Whether a web page of another origin sent a request. Only browsers send `Sec-Fetch-Site` and `Origin`.
 *
 * `allowed`: URLs whose origins count as the server's own. `hosts`: public names of the server; null: any name. An
 * attacker can point a name of his own to this server after a browser has loaded his page (DNS rebinding). To the
 * browser, page and server then have the same origin.
 */
export function isFromOtherOrigin(
  method: string,
  headers: RequestHeaders,
  allowed: () => readonly string[],
  hosts: readonly string[] | null,
): boolean {
  const { origin = '', host = '' } = headers;
  const site = headers['sec-fetch-site'];
  if (isOriginOf(origin, allowed())) return false;
  // Decides alone: after DNS rebinding, the page can send any other header.
  if (isOriginOf(origin, [`http://${host}`]) && canBeRebound(new URL(origin), hosts)) return true;
  if (site === 'same-origin' || site === 'none' || (site === undefined && origin === '')) return false;
  if (site !== undefined) return true;
  // Over plain HTTP, browsers send only `Origin`.
  const forwardedHost = String(headers['x-forwarded-host'] ?? '').split(',')[0] ?? '';
  // Any page can make browsers send `Origin: null`. Tocsin's own page does not.
  if (!URL.canParse(origin)) return true;
  const { protocol } = new URL(origin);
  if (isOriginOf(origin, [`${protocol}//${host}`, `${protocol}//${forwardedHost.trim()}`])) return false;
  // Proxies can replace `Host`. But a request that needs a preflight is from the proxy's own page: others were refused
  // it. After DNS rebinding, an attacker's page counts as that, too, and looks the same as karma with `proxy: true`. Only the proxy
  // knows its own names.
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
 * Browsers send neither form of `Accept-Encoding`, and scripts cannot change that header. A caching proxy can, but it
 * passes on the `Accept-Language` that browsers add to every request.
 */
function isKnownProgram(headers: RequestHeaders): boolean {
  if (headers['accept-language'] !== undefined) return false;
  const encoding = headers['accept-encoding'];
  if (encoding !== undefined) return encoding === 'gzip';
  return String(headers['user-agent']).startsWith('Tocsin/');
}

/** Whether one of the URLs has this origin. */
export function isOriginOf(origin: string, urls: readonly string[]): boolean {
  return (
    URL.canParse(origin) && urls.some((url) => URL.canParse(url) && new URL(url).origin === new URL(origin).origin)
  );
}

/** Whether the name of a page with plain HTTP can belong to an attacker. With HTTPS he would need its certificate on this server. */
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

/** Whether a page of another origin may use the API, and whether the browser may add its saved credentials. */
export type PageAccess = 'none' | 'without credentials' | 'with credentials';

/** Headers that allow a page of another origin to use the API. */
export function corsHeaders(
  method: string,
  headers: RequestHeaders,
  access: PageAccess,
): { isPreflight: boolean; headers: Record<string, string> } {
  const { origin = '', 'access-control-request-method': wanted = '' } = headers;
  const isPreflight = method === 'OPTIONS' && wanted !== '';
  const answer: Record<string, string> = {
    Vary: isPreflight ? 'Origin, Access-Control-Request-Method, Access-Control-Request-Headers' : 'Origin',
  };
  if (access === 'none' || origin === '' || !allowedMethods.has(isPreflight ? wanted : method)) {
    return { isPreflight, headers: answer };
  }
  answer['Access-Control-Allow-Origin'] = origin;
  if (access === 'with credentials') answer['Access-Control-Allow-Credentials'] = 'true';
  if (isPreflight) {
    answer['Access-Control-Allow-Methods'] = wanted;
    const names = headers['access-control-request-headers'] ?? '';
    if (names !== '') answer['Access-Control-Allow-Headers'] = names;
    // Otherwise browsers ask again after five seconds.
    answer['Access-Control-Max-Age'] = '600';
  }
  return { isPreflight, headers: answer };
}
