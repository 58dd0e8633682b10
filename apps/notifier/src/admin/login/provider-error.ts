import { describeError } from '@tocsin/common/log/log';
import { isRecord } from '@tocsin/common/json';
import { quote } from '@tocsin/go/text/quote';
import { excerpt } from '@tocsin/http/client/http-result';

/** The fields that `openid-client` adds to an error response of the provider. */
interface ResponseError {
  /** OAuth's error code. */
  readonly error?: unknown;
  readonly status?: unknown;
}

/** Returns whether the token endpoint has rejected the client's credentials. Source: RFC 6749, section 5.2. */
export function isClientRejected(error: unknown): boolean {
  const { error: code, status } = error as ResponseError;
  // If a 401 has a `WWW-Authenticate` header, the library doesn't report the error code.
  return status === 401 || (status !== undefined && code === 'invalid_client');
}

/** Describes an error of `openid-client`, with the code, status, issuer, or time that its message leaves out. */
export function describeProviderError(error: unknown): string {
  const { error: code, status } = error as ResponseError;
  const statusText = typeof status === 'number' ? `status ${status}` : null;
  if (typeof code === 'string') {
    // Anyone can put a code into the address of the callback, so only a plain word is repeated.
    const word = /^\w{1,40}$/.test(code) ? code : 'an error';
    return `the provider responded with ${word}${statusText === null ? '' : ` (${statusText})`}`;
  }
  if (statusText !== null) return `the provider responded with ${statusText}`;
  // The library wraps errors that it doesn't know, such as those of the connection, in "something went wrong".
  const isWrapped = error instanceof Error && error.name === 'ClientError' && !(error as { code?: unknown }).code;
  return describeFailedCheck(error) ?? describeError(isWrapped ? (error.cause ?? error) : error);
}

/** Describes an issuer that doesn't match, or a difference between the clocks. Null for other errors. */
function describeFailedCheck(error: unknown): string | null {
  // The library attaches what it compared as the cause of the error, or of the error that it wraps.
  const cause = error instanceof Error ? error.cause : null;
  const details = cause instanceof Error ? cause.cause : cause;
  if (!isRecord(details)) return null;
  const { attribute, body, claim, claims, expected, now } = details;
  const show = (value: unknown): string => (typeof value === 'string' ? quote(excerpt(value, 200)) : 'none');
  if (attribute === 'issuer' && isRecord(body)) {
    return `discovery found the issuer ${show(body['issuer'])}, but the access file has ${show(expected)}`;
  }
  if (!isRecord(claims)) return null;
  if (claim === 'iss')
    return `the ID token has the issuer ${show(claims['iss'])}, but discovery found ${show(expected)}`;
  if (typeof now !== 'number' || typeof claims['iat'] !== 'number') return null;
  // The provider has just issued the token, so `iat` is the time on its clock.
  const aheadSeconds = Math.round(claims['iat'] - now);
  const difference = `${Math.abs(aheadSeconds)} seconds ${aheadSeconds > 0 ? 'ahead of' : 'behind'}`;
  return `the ID token is ${claim === 'exp' ? 'expired' : 'not valid yet'}: the provider's clock is ${difference} Tocsin's`;
}

/**
 * Returns the reason for a failed login as anyone may read it. The error of a connection can name a proxy, an internal
 * address, or the names in a certificate, so it is left out.
 */
export function hideNetworkError(reason: string): string {
  return reason.replace(/(no response from \S+): .*/s, "$1; Tocsin's log has the details");
}
