import type { Secret } from '@tocsin/config/secret';
import { readTextFile } from '@tocsin/config/text-file.loader';
import type { HttpConfig } from './http-config';
import { decodePercent, listUrlSecrets } from './redact';

export type Headers = Record<string, string | string[]>;

/** The headers that an `http_config` and the URL add to a request. */
export interface RequestCredentials {
  /** Sent to any host. */
  readonly plain: Headers;
  /** Sent only to the configured host, not after a redirect to another one. */
  readonly secret: Headers;
  /** The values to redact from error messages. */
  readonly secrets: readonly string[];
}

/** A credential is not available. The message contains no secret. */
export class CredentialError extends Error {}

/**
 * Collects the credentials for a request. `url` is null if the request has no URL. Files are read on every call, so
 * that rotated secrets take effect immediately. Throws a `CredentialError` if one is unavailable.
 */
export async function requestCredentials(
  config: HttpConfig,
  url: URL | null,
  oauth2Token: (() => Promise<string>) | null,
): Promise<RequestCredentials> {
  const plain: Headers = {};
  const secret: Headers = {};
  const secrets: string[] = [];
  for (const [name, header] of Object.entries(config.headers)) {
    const hidden = header.secrets.map((value) => value.reveal());
    for (const file of header.files) hidden.push(await readSecretFile(file, `header ${name}`));
    secrets.push(...hidden);
    if (hidden.length > 0) secret[name] = [...header.values, ...hidden];
    else plain[name] = [...header.values];
  }
  const authorization = await buildAuthorization(config, url, oauth2Token, secrets);
  if (authorization !== null) secret['authorization'] = authorization;
  return { plain, secret, secrets };
}

/**
 * Returns the `Authorization` header, or null, and appends its secrets to `secrets`. Credentials in the URL take
 * precedence over `basic_auth` and `authorization`, but not over `oauth2`. Source: Go's HTTP client, and
 * prometheus/common.
 */
async function buildAuthorization(
  { basicAuth, authorization, oauth2 }: HttpConfig,
  url: URL | null,
  oauth2Token: (() => Promise<string>) | null,
  secrets: string[],
): Promise<string | null> {
  if (oauth2 && oauth2Token) {
    const token = await oauth2Token();
    secrets.push(token);
    if (oauth2.signedGrant === null) {
      secrets.push(await resolveSecret(oauth2.clientSecret, oauth2.clientSecretFile, 'oauth2 client secret'));
    }
    return `Bearer ${token}`;
  }
  const inUrl = url && getUrlBasicCredentials(url);
  if (inUrl !== null) return `Basic ${inUrl}`;
  if (basicAuth) {
    const username = await resolveSecret(basicAuth.username, basicAuth.usernameFile, 'basic auth username');
    const password = await resolveSecret(basicAuth.password, basicAuth.passwordFile, 'basic auth password');
    const encoded = basicCredentials(username, password);
    secrets.push(password, encoded);
    return `Basic ${encoded}`;
  }
  if (authorization) {
    const credentials = await resolveSecret(
      authorization.credentials,
      authorization.credentialsFile,
      'authorization credentials',
    );
    secrets.push(credentials);
    return `${authorization.type} ${credentials}`;
  }
  return null;
}

/** Returns the current content of `file` if it is set, or else the value. `what` names the secret in errors. */
export async function resolveSecret(value: string | Secret, file: string, what: string): Promise<string> {
  if (file !== '') return readSecretFile(file, what);
  return typeof value === 'string' ? value : value.reveal();
}

/**
 * Returns the trimmed content of a file. Throws a `CredentialError` if it is unreadable or empty, as during a rewrite.
 */
async function readSecretFile(file: string, what: string): Promise<string> {
  const text = await readTextFile(file).catch((error: unknown) => {
    throw new CredentialError(`unable to read ${what}: ${(error as Error).message}`, { cause: error });
  });
  const secret = text.trim();
  if (secret === '') throw new CredentialError(`unable to read ${what}: ${file} is empty`);
  return secret;
}

/** Returns the value that follows `Basic` in an `Authorization` header. */
export function basicCredentials(username: string, password: string): string {
  return Buffer.from(`${username}:${password}`).toString('base64');
}

/** Returns the `Basic` value for the credentials in a URL, or null if it has none. */
export function getUrlBasicCredentials({ username, password }: URL): string | null {
  if (username === '' && password === '') return null;
  return basicCredentials(decodePercent(username), decodePercent(password));
}

/** Lists the parts of a URL that may be secret, in the forms in which they are sent. */
export function listSecretsSentTo(url: URL): string[] {
  const basic = getUrlBasicCredentials(url);
  return [...listUrlSecrets(url), ...(basic === null ? [] : [basic])];
}

/** Lists everything that a request reveals of a URL, except its host. */
export function listSentUrlParts(url: URL): string[] {
  return [url.username, url.password, url.pathname, url.search, getUrlBasicCredentials(url) ?? ''];
}
