import { type Result, type TextResult, toFailure } from '@tocsin/go/failure';
import type { FailureReason } from '../../../storage/notifications/failure-reason';
import type { EmailConfig } from './email.schema';

/** The address of an SMTP server, and how to negotiate TLS with it. */
export interface SmtpServer {
  readonly host: string;
  readonly port: number;
  /** `host:port` as configured, for messages. */
  readonly address: string;
  readonly hello: string;
  readonly implicitTls: boolean;
  /** Requires STARTTLS. */
  readonly requireTls: boolean;
}

/** Source: IANA, service names. */
const PORTS: ReadonlyMap<string, number> = new Map([
  ['smtp', 25],
  ['smtps', 465],
  ['submission', 587],
  ['submissions', 465],
]);

/** The port for an unknown service name. Connecting to it fails. */
const NO_PORT = -1;

/**
 * Derives the connection settings from `smarthost`, whose port can be a number or a service name such as `submission`.
 */
export function smtpServer(
  config: Pick<EmailConfig, 'smarthost' | 'hello' | 'requireTls' | 'forceImplicitTls'>,
): SmtpServer {
  const { smarthost, hello, requireTls, forceImplicitTls } = config;
  const colon = smarthost.lastIndexOf(':');
  const port = smarthost.slice(colon + 1);
  return {
    host: smarthost.slice(0, colon).replace(/^\[(.*)\]$/, '$1'),
    port: /^\d+$/.test(port) ? Number(port) : (PORTS.get(port.toLowerCase()) ?? NO_PORT),
    address: smarthost,
    hello,
    implicitTls: forceImplicitTls ?? port === '465',
    requireTls,
  };
}

/** A password or CRAM-MD5 secret, or the error from reading its file. */
export type Credential = TextResult;

/** The credentials for all supported SMTP authentication mechanisms. An empty `username` skips the login. */
export interface SmtpCredentials {
  readonly username: string;
  readonly identity: string;
  readonly password: Credential;
  /** The shared secret for CRAM-MD5. */
  readonly secret: Credential;
  /** An OAuth 2 access token. If it is set, the password is never sent. */
  readonly token?: string;
}

type SmtpLogin = Result<{ mechanism: 'CRAM-MD5' | 'PLAIN' | 'LOGIN' | 'XOAUTH2'; secret: string }>;

/** Parses the authentication mechanisms from an EHLO response. Null if the server doesn't offer `AUTH`. */
export function parseAuthMechanisms(ehlo: string): readonly string[] | null {
  const line = /^250[ -]AUTH(?:[ =]|$)(.*)$/im.exec(ehlo);
  return line === null ? null : (line[1]?.trim().split(/\s+/) ?? []);
}

/** Selects the first mechanism that has a secret configured. Source: Alertmanager, `Email.auth`. */
export function chooseLogin(offered: readonly string[], credentials: SmtpCredentials): SmtpLogin {
  if (credentials.token !== undefined) {
    if (offered.includes('XOAUTH2')) return { ok: true, mechanism: 'XOAUTH2', secret: credentials.token };
    return toFailure(`oauth2 needs XOAUTH2, but the server offers ${offered.join(', ')}`);
  }
  const problems: string[] = [];
  for (const mechanism of offered) {
    if (mechanism !== 'CRAM-MD5' && mechanism !== 'PLAIN' && mechanism !== 'LOGIN') {
      problems.push(`unknown auth mechanism: ${mechanism}`);
      continue;
    }
    const what = mechanism === 'CRAM-MD5' ? 'secret' : 'password';
    const credential = credentials[what];
    if (credential.ok && credential.text !== '') return { ok: true, mechanism, secret: credential.text };
    problems.push(credential.ok ? `missing ${what} for ${mechanism} auth mechanism` : credential.error);
  }
  return toFailure(problems.join('; '));
}

/** Builds the base64 initial response for XOAUTH2 if there is a token, and otherwise for PLAIN (RFC 4616). */
export function initialResponse({ identity, username, token }: SmtpCredentials, secret: string): string {
  const text = token ? `user=${username}\x01auth=Bearer ${secret}\x01\x01` : `${identity}\0${username}\0${secret}`;
  return Buffer.from(text).toString('base64');
}

/**
 * Returns whether the host is this machine. Only then may a password be sent without TLS. Source: Go's
 * `smtp.PlainAuth`.
 */
export function isLocalhost(host: string): boolean {
  return host === 'localhost' || host === '127.0.0.1' || host === '::1';
}

/** Lists the secrets and their base64 forms, so that they can be redacted from error messages. */
export function listSecrets(credentials: SmtpCredentials): string[] {
  const texts = [credentials.password, credentials.secret].flatMap((credential) =>
    credential.ok && credential.text !== '' ? [credential.text] : [],
  );
  if (credentials.token) texts.push(credentials.token);
  return texts.flatMap((text) => [text, Buffer.from(text).toString('base64'), initialResponse(credentials, text)]);
}

/** The SMTP reply codes that mean failed authentication. Source: RFC 4954. */
const AUTH_CODES: ReadonlySet<number> = new Set([530, 534, 535, 538]);

/** Maps an SMTP reply code to the `reason` label of the failure metrics. The code is 0 if the server didn't reply. */
export function toFailureReason(replyCode: number): FailureReason {
  if (AUTH_CODES.has(replyCode)) return 'authError';
  if (replyCode >= 500) return 'clientError';
  return replyCode >= 400 ? 'serverError' : 'other';
}
