/** The ciphers of TLS 1.3 cannot be configured in Go. */
const TLS13_CIPHERS = ['TLS_AES_128_GCM_SHA256', 'TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256'];

/** OpenSSL names of the ciphers up to TLS 1.2. Source: Go `tls.CipherSuites`. */
const ciphers: ReadonlyMap<string, string> = new Map([
  ['TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA', 'ECDHE-ECDSA-AES128-SHA'],
  ['TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA', 'ECDHE-ECDSA-AES256-SHA'],
  ['TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA', 'ECDHE-RSA-AES128-SHA'],
  ['TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA', 'ECDHE-RSA-AES256-SHA'],
  ['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256', 'ECDHE-ECDSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384', 'ECDHE-ECDSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'ECDHE-RSA-AES128-GCM-SHA256'],
  ['TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384', 'ECDHE-RSA-AES256-GCM-SHA384'],
  ['TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-RSA-CHACHA20-POLY1305'],
  ['TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256', 'ECDHE-ECDSA-CHACHA20-POLY1305'],
]);

/** HTTP/2 requires one of these. Source: RFC 7540, 9.2.2. */
const HTTP2_CIPHERS = ['TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256', 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256'];

const curves: ReadonlyMap<string, string> = new Map([
  ['CurveP256', 'P-256'],
  ['CurveP384', 'P-384'],
  ['CurveP521', 'P-521'],
  ['X25519', 'X25519'],
]);

/** Returns whether a name is one of Go's secure cipher suites, such as `TLS_AES_128_GCM_SHA256`. */
export function isGoCipher(name: string): boolean {
  return ciphers.has(name) || TLS13_CIPHERS.includes(name);
}

/** Returns whether a name is a supported Go curve, such as `CurveP256`. */
export function isGoCurve(name: string): boolean {
  return curves.has(name);
}

/** Whether HTTP/2 works over TLS 1.2 with these ciphers. */
export function supportsHttp2(names: readonly string[]): boolean {
  return names.some((name) => HTTP2_CIPHERS.includes(name));
}

/** Converts Go names to an OpenSSL list; null for an empty list, which means the default. */
export function toOpensslCiphers(names: readonly string[]): string | null {
  if (names.length === 0) return null;
  return [...TLS13_CIPHERS, ...names.flatMap((name) => ciphers.get(name) ?? [])].join(':');
}

/** Converts Go names to an OpenSSL list; null for an empty list, which means the default. */
export function toOpensslCurves(names: readonly string[]): string | null {
  return names.length === 0 ? null : names.flatMap((name) => curves.get(name) ?? []).join(':');
}
