import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import type { Me } from '@tocsin/api/access';
import { freePort } from '@tocsin/common/testing/free-port';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CLIENT_SECRET } from '../../support/openid-provider';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

// cspell:ignore Dartifact Doutput usermodel

const VERSION = '26.5.6';
const START_LIMIT_MS = 600_000;

const run = promisify(execFile);
const guide = readFileSync(new URL('../../../docs/single-sign-on.md', import.meta.url), 'utf8');
const [, documented = ''] = /## Keycloak.*?```yaml\n(.*?)```/s.exec(guide) ?? [];

const started = new Started();
const directory = new TempDirectory();
let keycloakUrl: string;
let url: string;

/** Returns a realm that is set up as the guide says. */
function buildRealm(): object {
  const mapper = (protocolMapper: string, config: object) => ({
    name: protocolMapper,
    protocol: 'openid-connect',
    protocolMapper,
    config: { 'id.token.claim': 'true', ...config },
  });
  const user = (username: string, settings: object) => ({
    username,
    email: `${username}@example.com`,
    emailVerified: true,
    firstName: username,
    lastName: username,
    enabled: true,
    credentials: [{ type: 'password', value: 'password' }],
    ...settings,
  });
  const protocolMappers = [
    mapper('oidc-group-membership-mapper', { 'claim.name': 'groups', 'full.path': 'false' }),
    mapper('oidc-usermodel-realm-role-mapper', { 'claim.name': 'realm_access.roles', multivalued: 'true' }),
  ];
  return {
    realm: 'company',
    enabled: true,
    groups: [{ name: 'sre' }],
    roles: { realm: [{ name: 'sre' }] },
    clients: [{ clientId: 'tocsin', secret: CLIENT_SECRET, redirectUris: [`${url}/login/callback`], protocolMappers }],
    users: [
      user('alice', { groups: ['sre'] }),
      user('bob', { realmRoles: ['sre'] }),
      user('carol', { groups: ['sre'], emailVerified: false }),
    ],
  };
}

async function startKeycloak(): Promise<void> {
  const artifact = `-Dartifact=org.keycloak:keycloak-quarkus-dist:${VERSION}:tar.gz`;
  await run('mvn', ['--quiet', 'dependency:copy', artifact, '-DoutputDirectory=.'], { cwd: directory.path });
  await run('tar', ['-xf', `keycloak-quarkus-dist-${VERSION}.tar.gz`], { cwd: directory.path });
  const home = directory.file(`keycloak-${VERSION}`);
  mkdirSync(`${home}/data/import`, { recursive: true });
  writeFileSync(`${home}/data/import/company-realm.json`, JSON.stringify(buildRealm()));
  const args = ['start-dev', '--import-realm', '--http-host=127.0.0.1', `--http-port=${new URL(keycloakUrl).port}`];
  const keycloak = await RunningProcess.spawn({ command: `${home}/bin/kc.sh`, args });
  await started.add({ stop: () => keycloak.stop(50_000) });
  const isReady = async () => (await fetch(`${keycloakUrl}/realms/company`).catch(() => null))?.ok;
  await waitFor('Keycloak', isReady, { limitMs: START_LIMIT_MS, everyMs: 1_000 });
}

/** Writes the access file of the guide, with one text in it replaced. */
function writeAccessFile(from = '', to = '', secret = CLIENT_SECRET): string {
  const text = documented
    .replace('https://id.example.com', keycloakUrl)
    .replace('/run/secrets/openid', directory.write('secret', secret));
  return directory.write('access.yml', `${text.replace(from, to)}anonymous: [admin]\n`);
}

beforeAll(async () => {
  await started.add(directory);
  keycloakUrl = `http://127.0.0.1:${await freePort()}`;
  url = `http://127.0.0.1:${await freePort()}`;
  await startKeycloak();
  const address = [`--web.listen-address=${new URL(url).host}`, `--web.external-url=${url}`];
  const config = 'route: { receiver: a }\nreceivers: [{ name: a }]';
  await started.add(startNotifier({ config, flags: [`--access.file=${writeAccessFile()}`, ...address] }));
}, START_LIMIT_MS);
afterAll(() => started.stopAll());

/** Signs in after `writeAccessFile` with the other arguments. Returns who the user is, or the text of the failure. */
async function signIn(username: string, ...change: Parameters<typeof writeAccessFile>): Promise<Me | string> {
  writeAccessFile(...change);
  expect((await fetch(`${url}/-/reload`, { method: 'POST' })).status).toBe(200);
  const cookies: string[] = [];
  const send = async (target: string, init: RequestInit = {}): Promise<Response> => {
    const response = await fetch(target, { ...init, redirect: 'manual', headers: { cookie: cookies.join('; ') } });
    cookies.push(...response.headers.getSetCookie().map((header) => header.replace(/;.*/, '')));
    return response;
  };
  const follow = ({ headers }: Response) => send(headers.get('location') ?? '');

  const login = await send(`${url}/login`);
  if (login.status !== 302) return login.text();
  const [, action = ''] = /action="([^"]*)"/.exec(await (await follow(login)).text()) ?? [];
  const body = new URLSearchParams({ username, password: 'password' });
  const callback = await follow(await send(action.replaceAll('&amp;', '&'), { method: 'POST', body }));
  if (callback.status !== 302) return callback.text();
  return (await send(`${url}/api/tocsin/v1/me`)).json() as Promise<Me>;
}

describe(`Keycloak ${VERSION} with the settings of docs/single-sign-on.md`, () => {
  it('gives a group its role', async () => {
    expect(await signIn('alice')).toMatchObject({
      login: 'alice@example.com',
      roles: ['admin'],
      received: { groups: ['sre'] },
    });
  });

  it('explains why someone has no groups, and finds their realm role', async () => {
    expect(await signIn('bob')).toMatchObject({
      roles: [],
      received: {
        claims: expect.arrayContaining(['realm_access.roles']),
        noGroupsReason: expect.stringContaining('no claim "groups"'),
      },
    });
    const withRoles = await signIn('bob', 'openid:\n', 'openid:\n  groups_claim: realm_access.roles\n');
    expect(withRoles).toMatchObject({ roles: ['admin'] });
  });

  it('accepts an unverified address only with allow_unverified_email', async () => {
    expect(await signIn('carol')).toContain('has not verified');
    const allowed = await signIn('carol', 'openid:\n', 'openid:\n  allow_unverified_email: true\n');
    expect(allowed).toMatchObject({ roles: ['admin'] });
  });

  it('says what is wrong with the issuer or the secret', async () => {
    expect(await signIn('alice', '/realms/company', '')).toContain('status 404');
    expect(await signIn('alice', '/realms/company', '/realms/company/')).toContain('discovery found the issuer');
    expect(await signIn('alice', '', '', 'a-secret-that-is-wrong')).toContain('check client_id and client_secret_file');
  });
});
