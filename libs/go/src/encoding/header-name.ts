/**
 * Capitalizes a header name, so `x-team` becomes `X-Team`. Invalid names are returned unchanged. Source: Go's
 * `textproto.CanonicalMIMEHeaderKey`.
 */
export function toCanonicalHeaderName(name: string): string {
  if (!/^[\w!#$%&'*+\-.^`|~]+$/.test(name)) return name;
  return name.toLowerCase().replace(/(?:^|-)[a-z]/g, (start) => start.toUpperCase());
}
