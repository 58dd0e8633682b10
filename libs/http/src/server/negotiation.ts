/** Whether an `Accept` header allows JSON. */
export function acceptsJson(accept: string | undefined): boolean {
  if (accept === undefined || accept.trim() === '') return true;
  return accept.split(',').some((range) => {
    const [type = '', ...parameters] = range.split(';').map((part) => part.trim().toLowerCase());
    const refused = parameters.some((parameter) => /^q=0(\.0*)?$/.test(parameter));
    return !refused && ['*/*', 'application/*', 'application/json'].includes(type);
  });
}

/** The encodings that an `Accept-Encoding` header lists and does not refuse. */
export function acceptedEncodings(encodings: string | undefined): ReadonlySet<string> {
  const names = (encodings ?? '').split(',').flatMap((encoding) => {
    const [name = '', ...parameters] = encoding.split(';').map((part) => part.trim().toLowerCase());
    return parameters.some((parameter) => /^q=0(\.0*)?$/.test(parameter)) ? [] : [name];
  });
  return new Set(names);
}

/** Whether an `Accept-Encoding` header lists gzip and does not refuse it. */
export function acceptsGzip(encodings: string | undefined): boolean {
  return acceptedEncodings(encodings).has('gzip');
}

interface RequestHeaders {
  readonly origin?: string | undefined;
  readonly 'access-control-request-method'?: string | undefined;
  readonly 'access-control-request-headers'?: string | undefined;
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
