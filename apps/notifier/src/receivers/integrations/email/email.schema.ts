import { toCanonicalHeaderName } from '@tocsin/go/encoding/header-name';
import type { TextMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import { NO_TLS_CONFIG } from '@tocsin/http/client/http-config';
import { type Checks, firstSet, hasEither, isSet, ownOrGlobal } from '../../settings/checks';
import {
  file,
  flag,
  flagOrUnset,
  hostPort,
  oauth2Field,
  secretText,
  subsection,
  text,
  textMap,
  textOrMessage,
  tls,
} from '../../settings/field.schema';
import { type ConfigOf, integrationSettings } from '../../settings/integration-settings.schema';

/** Source: Alertmanager configuration, `email_config`. */
export const email = integrationSettings({
  sendResolved: false,
  fields: {
    to: text,
    from: text,
    hello: text,
    smarthost: hostPort,
    authUsername: text,
    authPassword: secretText,
    authPasswordFile: file,
    authSecret: secretText,
    authSecretFile: file,
    authIdentity: text,
    /** If set, Tocsin logs in with an OAuth 2 token instead of the password or secret. */
    oauth2: oauth2Field,
    headers: textMap,
    html: textOrMessage('email.default.html', 'email'),
    text,
    requireTls: flagOrUnset,
    tls: { ...tls, key: 'tls_config' },
    /** Null if unset, in which case only port 465 uses implicit TLS. */
    forceImplicitTls: flagOrUnset,
    threading: subsection({
      enabled: flag,
      threadByDate: text,
    }),
  },
  advice: {
    subject: 'write headers: { Subject: … }',
    title: 'write headers: { Subject: … }',
    reply_to: 'write headers: { Reply-To: … }',
    cc: 'add the address to "to", and write headers: { To: …, Cc: … }',
    bcc: 'add the address to "to", and list only the visible ones in headers: { To: … }',
    body: 'use "html" or "text"',
    message: 'use "html" or "text"',
  },
  checks: ({ to, headers, threading }) => [
    [!isSet(to), 'missing to address in email config'],
    ...repeatedHeaders(headers),
    ...(threading?.enabled
      ? threadingChecks(Object.keys(headers).map(toCanonicalHeaderName), threading.threadByDate)
      : []),
  ],
  inherit: (own, global) => ({
    ...ownOrGlobal(own, 'authPassword', global, 'smtp_auth_password'),
    ...ownOrGlobal(own, 'authSecret', global, 'smtp_auth_secret'),
    oauth2:
      own.oauth2 ??
      (hasEither(own, 'authPassword') || hasEither(own, 'authSecret') ? null : (global.smtp_oauth2 ?? global.oauth2)),
    from: firstSet(own.from, global.smtp_from),
    hello: firstSet(own.hello, global.smtp_hello),
    smarthost: firstSet(own.smarthost, global.smtp_smarthost),
    authUsername: firstSet(own.authUsername, global.smtp_auth_username),
    authIdentity: firstSet(own.authIdentity, global.smtp_auth_identity),
    headers: Object.fromEntries(
      Object.entries(own.headers).map(([name, value]) => [toCanonicalHeaderName(name), value]),
    ),
    requireTls: own.requireTls ?? global.smtp_require_tls,
    tls: own.tls ?? global.smtp_tls_config ?? NO_TLS_CONFIG,
    forceImplicitTls: own.forceImplicitTls ?? global.smtp_force_implicit_tls ?? null,
  }),
  checksWithGlobal: ({ smarthost, from }) => [
    [!isSet(smarthost), 'no global SMTP smarthost set'],
    [!isSet(from), 'no global SMTP from set'],
  ],
});

export type EmailConfig = ConfigOf<typeof email>;

function repeatedHeaders(headers: TextMap): Checks {
  const names = Object.keys(headers).map(toCanonicalHeaderName);
  const repeated = new Set(names.filter((name, index) => names.indexOf(name) !== index));
  return [...repeated].map((name) => [true, `duplicate header ${quote(name)} in email config`]);
}

function threadingChecks(names: readonly string[], threadByDate: string): Checks {
  const conflict = 'conflicting configuration: threading.enabled conflicts with custom';
  return [
    [names.includes('References'), `${conflict} References header`],
    [names.includes('In-Reply-To'), `${conflict} In-Reply-To header`],
    [!['none', 'daily'].includes(threadByDate), "threading.thread_by_date must be either 'none' or 'daily'"],
  ];
}
