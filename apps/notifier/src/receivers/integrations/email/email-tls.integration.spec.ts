import { writeFileSync } from 'node:fs';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { emailTest, notify, SECRET } from './testing/email-test';

const { peerWith, integrationTo } = emailTest();

describe('EmailSender, TLS', () => {
  let authority: TestAuthority;
  let tls: { key: string; cert: string };
  beforeAll(() => {
    authority = new TestAuthority();
    tls = authority.issue('mail', 'DNS:mail.test,IP:127.0.0.1');
  });
  afterAll(() => authority.remove());

  it('uses STARTTLS', async () => {
    const peer = await peerWith(tls);
    const own = { require_tls: true, tls_config: { ca_file: authority.caFile } };
    expect(await notify(integrationTo(peer.port, own))).toEqual({ kind: 'delivered' });
    expect(peer.only.secure).toBe(true);
  });

  it('starts TLS before authentication', async () => {
    const peer = await peerWith({
      ...tls,
      allowInsecureAuth: false,
      authMethods: ['PLAIN'],
      onAuth: ({ password }, _, done) => done(null, { user: password ?? '' }),
    });
    const login = { auth_username: 'me', auth_password: SECRET };
    const own = { ...login, require_tls: true, tls_config: { ca_file: authority.caFile } };
    expect(await notify(integrationTo(peer.port, own))).toEqual({ kind: 'delivered' });
    expect(peer.only).toMatchObject({ user: SECRET, secure: true });
  });

  it('does not start TLS unless it is required', async () => {
    const peer = await peerWith(tls);
    expect(await notify(integrationTo(peer.port))).toEqual({ kind: 'delivered' });
    expect(peer.only.secure).toBe(false);
  });

  it('uses implicit TLS if it is forced', async () => {
    const peer = await peerWith({ ...tls, secure: true });
    const own = { force_implicit_tls: true, require_tls: true, tls_config: { ca: authority.ca } };
    expect(await notify(integrationTo(peer.port, own))).toEqual({ kind: 'delivered' });
    expect(peer.only.secure).toBe(true);
  });

  it.each([false, true])('uses TLS 1.0 only if min_version allows it (implicit TLS: %s)', async (secure) => {
    const old = { minVersion: 'TLSv1', maxVersion: 'TLSv1', ciphers: 'DEFAULT:@SECLEVEL=0' } as const;
    const peer = await peerWith({ ...tls, ...old, secure });
    const send = (tls_config: object) =>
      notify(integrationTo(peer.port, { force_implicit_tls: secure, require_tls: true, tls_config }));
    expect(await send({ ca: authority.ca, min_version: 'TLS10' })).toEqual({ kind: 'delivered' });
    expect(await send({ ca: authority.ca })).toMatchObject({ kind: 'retryable' });
  });

  it('reports a server without STARTTLS', async () => {
    const peer = await peerWith();
    expect(
      await notify(integrationTo(peer.port, { require_tls: true, auth_username: 'u', auth_password: SECRET })),
    ).toEqual({
      kind: 'retryable',
      reason: 'other',
      message: `'require_tls' is true (default) but "127.0.0.1:${peer.port}" does not advertise the STARTTLS extension`,
    });
    expect(peer.mails).toEqual([]);
  });

  it.each([
    ['an unknown authority', {}],
    ['another name', { ca_file: 'CA', server_name: 'other.test' }],
  ])('rejects a certificate of %s', async (_, config) => {
    for (const options of [{}, { secure: true }]) {
      const peer = await peerWith({ ...tls, ...options });
      const tls_config = JSON.parse(JSON.stringify(config).replace('CA', authority.caFile));
      const own = { require_tls: true, force_implicit_tls: 'secure' in options, tls_config };
      expect(await notify(integrationTo(peer.port, own))).toMatchObject({
        kind: 'retryable',
        reason: 'other',
        message: expect.stringMatching(/certificate|altnames/),
      });
      expect(peer.mails).toEqual([]);
    }
  });

  it.each([
    ['the configured server name', { ca_file: 'CA', server_name: 'mail.test' }],
    ['any name with insecure_skip_verify', { insecure_skip_verify: true, server_name: 'other.test' }],
  ])('accepts a certificate of %s', async (_, config) => {
    const peer = await peerWith(tls);
    const tls_config = JSON.parse(JSON.stringify(config).replace('CA', authority.caFile));
    expect(await notify(integrationTo(peer.port, { require_tls: true, tls_config }))).toEqual({ kind: 'delivered' });
  });

  it('sends the configured client certificate', async () => {
    const own = authority.issue('client', 'DNS:client.test');
    const peer = await peerWith({
      ...tls,
      ca: authority.ca,
      requestCert: true,
      rejectUnauthorized: true,
      secure: true,
    });
    const ca_file = authority.caFile;
    const implicit = { force_implicit_tls: true };
    const without = integrationTo(peer.port, { ...implicit, tls_config: { ca_file } });
    expect(await notify(without)).toMatchObject({ kind: 'retryable' });
    const tls_config = { ca_file, cert_file: own.certFile, key_file: own.keyFile };
    expect(await notify(integrationTo(peer.port, { ...implicit, tls_config }))).toEqual({ kind: 'delivered' });
  });

  it('is retried if a file is missing', async () => {
    const peer = await peerWith(tls);
    const own = { require_tls: true, tls_config: { ca_file: authority.file('later.pem') } };
    const integration = integrationTo(peer.port, own);
    expect(await notify(integration)).toMatchObject({
      kind: 'retryable',
      message: expect.stringMatching(/^parse TLS configuration: unable to read CA cert .*: no such file$/),
    });
    writeFileSync(authority.file('later.pem'), authority.ca);
    expect(await notify(integration)).toEqual({ kind: 'delivered' });
  });
});
