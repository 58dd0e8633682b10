import type { ClientAuth } from './web-config';

export interface ClientCertificate {
  /** Whether a trusted authority has issued it. */
  readonly isTrusted: boolean;
  /** In Node's format: `DNS:a.example, IP Address:10.0.0.1, URI:"spiffe://a, b"`; '' for none. */
  readonly altNames: string;
}

/** Why a client is refused; null if it is accepted. Source: Go `tls.ClientAuthType`, exporter-toolkit `VerifyPeerCertificate`. */
export function clientProblem(
  certificate: ClientCertificate | null,
  rule: ClientAuth,
  allowedSans: readonly string[] | null,
): string | null {
  if (rule === 'none') return null;
  if (certificate === null) {
    // A list of allowed names also excludes clients without a certificate.
    const isRequired = rule === 'require-any' || rule === 'require-and-verify' || allowedSans !== null;
    return isRequired ? "tls: client didn't provide a certificate" : null;
  }
  const mustBeTrusted = rule === 'verify-if-given' || rule === 'require-and-verify';
  if (mustBeTrusted && !certificate.isTrusted) return 'tls: failed to verify certificate of the client';
  if (allowedSans === null) return null;
  const names = new Set(splitAltNames(certificate.altNames));
  if (allowedSans.some((allowed) => names.has(canonicalName(allowed)))) return null;
  return `could not find allowed SANs in client cert, found: [${allowedSans.join(' ')}]`;
}

/** The names without their types. */
function splitAltNames(text: string): string[] {
  // Node writes a value as a JSON string if it contains separators.
  const parts = text.match(/(?<=^|, )[^:,]+:(?:"(?:[^"\\]|\\.)*"|[^,]*)/g) ?? [];
  return parts.flatMap((part) => {
    const at = part.indexOf(':');
    const kind = part.slice(0, at);
    const value = part.slice(at + 1);
    if (!['DNS', 'email', 'IP Address', 'URI'].includes(kind)) return [];
    return [canonicalName(value.startsWith('"') ? String(JSON.parse(value)) : value)];
  });
}

/** Node and Go write IPv6 addresses differently. */
function canonicalName(name: string): string {
  return /^[0-9a-f:.]+$/i.test(name) && name.includes(':') && URL.canParse(`http://[${name}]`)
    ? new URL(`http://[${name}]`).hostname.slice(1, -1)
    : name;
}
