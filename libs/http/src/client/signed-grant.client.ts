import { createPrivateKey, type KeyObject, randomUUID, sign } from 'node:crypto';
import type { OAuth2, SignedGrant } from './http-config';
import { CredentialError } from './http-credentials.client';

/** Lifetime of the signed token, s. Source: prometheus/common. */
const LIFETIME_S = 600;

/** A JSON Web Token that says who asks for an access token. `key`: RSA, PEM. Throws a `CredentialError` if it cannot be used. */
export function signedToken(
  { clientId, tokenUrl, scopes }: OAuth2,
  { algorithm, keyId, issuer, audience, claims }: SignedGrant,
  key: string,
  nowMs: number,
): string {
  const issuedAtS = Math.floor(nowMs / 1000);
  const header = { alg: algorithm, typ: 'JWT', ...(keyId !== '' && { kid: keyId }) };
  const payload = {
    iss: issuer || clientId,
    sub: clientId,
    jti: randomUUID(),
    aud: audience || tokenUrl,
    iat: issuedAtS,
    exp: issuedAtS + LIFETIME_S,
    ...(scopes.length > 0 && { scope: scopes.join(' ') }),
    ...claims,
  };
  const content = [header, payload].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = sign(algorithm.replace('RS', 'RSA-SHA'), Buffer.from(content), rsaKey(key));
  return `${content}.${signature.toString('base64url')}`;
}

function rsaKey(pem: string): KeyObject {
  let key: KeyObject | null = null;
  try {
    key = createPrivateKey(pem);
  } catch {
    // The reason of OpenSSL does not help: `unsupported`.
  }
  if (key?.asymmetricKeyType === 'rsa') return key;
  throw new CredentialError(
    'oauth2 client certificate key: expected an RSA private key in PEM form, without passphrase',
  );
}
