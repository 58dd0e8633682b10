import { hasEntries, mapValues } from '@tocsin/common/records';
import { hideSecretValues, hideUrlSecrets, Secret } from '@tocsin/config/secret';
import {
  type HttpConfig,
  type OAuth2,
  type ProxyConfig,
  SIGNED_GRANT,
  type SignedGrant,
  type TlsConfig,
} from './http-config';

/** A configuration section for display: in Alertmanager's key order, without unset fields, and with secrets masked. */
export type ConfigView = { readonly [key: string]: unknown };

/** Converts an `http_config` for display. Source: Alertmanager, `config.original` of the status API. */
export function httpConfigView(config: HttpConfig): ConfigView {
  return {
    ...(config.basicAuth && { basic_auth: sectionView(config.basicAuth) }),
    ...(config.authorization && { authorization: sectionView(config.authorization) }),
    ...(config.oauth2 && { oauth2: oauth2View(config.oauth2) }),
    ...set({ tls_config: toOptionalTlsConfigView(config.tls) }),
    follow_redirects: config.followRedirects,
    enable_http2: config.enableHttp2,
    ...proxyView(config.proxy),
    ...set({ http_headers: headersView(config.headers) }),
  };
}

/** Converts a `tls_config` for display. The result is empty if nothing is set. */
export function tlsConfigView(tls: TlsConfig): ConfigView {
  return sectionView(tls);
}

/**
 * Like `tlsConfigView`, but includes `insecure_skip_verify`, as Alertmanager does. Returns undefined if nothing is set.
 */
export function toOptionalTlsConfigView(tls: TlsConfig): ConfigView | undefined {
  const view = tlsConfigView(tls);
  return hasEntries(view) ? { ...view, insecure_skip_verify: tls.insecureSkipVerify } : undefined;
}

function oauth2View(oauth2: OAuth2): ConfigView {
  const { clientId, clientSecret, clientSecretFile, signedGrant, scopes, tokenUrl, endpointParams } = oauth2;
  return {
    ...sectionView({ clientId, clientSecret, clientSecretFile }),
    ...(signedGrant && signedGrantView(signedGrant)),
    ...sectionView({ scopes, tokenUrl: hideUrlSecrets(tokenUrl), endpointParams: hideSecretValues(endpointParams) }),
    ...set({ tls_config: toOptionalTlsConfigView(oauth2.tls) }),
    ...proxyView(oauth2.proxy),
  };
}

function signedGrantView({ key, keyFile, keyId, algorithm, issuer, audience, claims }: SignedGrant): ConfigView {
  return set({
    client_certificate_key_id: keyId,
    client_certificate_key: key,
    client_certificate_key_file: keyFile,
    grant_type: SIGNED_GRANT,
    signature_algorithm: algorithm,
    iss: issuer,
    audience,
    claims,
  });
}

function proxyView({ url, noProxy, fromEnvironment, connectHeader }: ProxyConfig): ConfigView {
  const headers = Object.entries(connectHeader).map(([name, values]) => [name, shown(values)]);
  return set({
    proxy_url: hideUrlSecrets(url.reveal()),
    no_proxy: noProxy,
    proxy_from_environment: fromEnvironment,
    proxy_connect_header: Object.fromEntries(headers),
  });
}

/** Converts `http_headers` for display. */
export function headersView(headers: HttpConfig['headers']): ConfigView {
  return mapValues(headers, (header) => sectionView(header));
}

/** Converts a section whose fields already have the order of the file, by renaming them: `caFile` becomes `ca_file`. */
function sectionView(section: object): ConfigView {
  const nameOf = (field: string): string => field.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
  return set(Object.fromEntries(Object.entries(section).map(([field, value]) => [nameOf(field), value])));
}

/** Removes empty fields, and hides secrets. */
function set(fields: ConfigView): ConfigView {
  const entries = Object.entries(fields).map(([name, value]) => [name, shown(value)] as const);
  return Object.fromEntries(entries.filter(([, value]) => value && (value === true || hasEntries(value))));
}

function shown(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(shown);
  return value instanceof Secret ? value.toString() : value;
}
