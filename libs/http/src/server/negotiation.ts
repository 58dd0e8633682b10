/** Whether an `Accept` header allows JSON. */
export function acceptsJson(accept: string | undefined): boolean {
  if (accept === undefined || accept.trim() === '') return true;
  const types = acceptedValues(accept);
  return types.has('*/*') || types.has('application/*') || types.has('application/json');
}

/** What a header such as `Accept` or `Accept-Encoding` lists and does not refuse. */
export function acceptedValues(header: string | undefined): ReadonlySet<string> {
  const names = (header ?? '').split(',').flatMap((value) => {
    const [name = '', ...parameters] = value.split(';').map((part) => part.trim().toLowerCase());
    return parameters.some((parameter) => /^q=0(\.0*)?$/.test(parameter)) ? [] : [name];
  });
  return new Set(names);
}

/** Whether an `Accept-Encoding` header lists gzip and does not refuse it. */
export function acceptsGzip(encodings: string | undefined): boolean {
  return acceptedValues(encodings).has('gzip');
}
