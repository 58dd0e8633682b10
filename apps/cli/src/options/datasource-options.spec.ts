import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseFlags } from '../command-line/parse-flags';
import { readDatasourceOptions } from './datasource-options';
import { DATASOURCE_FLAGS } from './evaluator-flags';

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'tocsin-cli-'));
  writeFileSync(join(folder, 'token'), 't0ken');
  writeFileSync(join(folder, 'http.yml'), 'proxy_url: http://proxy:3128\nauthorization: {credentials_file: token}\n');
});

afterAll(() => rmSync(folder, { recursive: true }));

function read(...argv: string[]) {
  const at = argv.map((arg) => arg.replace('FOLDER', folder));
  const parsed = parseFlags(DATASOURCE_FLAGS.flags, ['--datasource.url=http://p', ...at], {});
  if (!parsed.ok) throw new Error(parsed.error);
  return readDatasourceOptions(parsed.flags);
}

describe('readDatasourceOptions', () => {
  it('reads vmalert’s and own spellings, and keeps credentials secret', () => {
    const options = read(
      '-datasource.basicAuth.username=me',
      '-datasource.basicAuth.password=pa55',
      '--datasource.tenant=team',
      '--datasource.headers=X-One: 1^^X-Two:a:b',
      '--datasource.tls-ca-file=ca.pem',
    );
    expect(options?.http.basicAuth?.password.reveal()).toBe('pa55');
    const headers = Object.entries(options?.http.headers ?? {});
    expect(headers.map(([name, { secrets }]) => [name, ...secrets.map((value) => value.reveal())])).toEqual([
      ['x-one', '1'],
      ['x-two', 'a:b'],
      ['x-scope-orgid', 'team'],
    ]);
    expect(options?.http.tls.caFile).toBe('ca.pem');
    expect(JSON.stringify(options)).not.toMatch(/pa55|team/);
  });

  it('does not read the file of a token', () => {
    const options = read('--datasource.bearer-token-file=FOLDER/token');
    expect(options?.http.authorization).toMatchObject({ type: 'Bearer', credentialsFile: join(folder, 'token') });
  });

  it('reads OAuth 2.0 flags', () => {
    const options = read(
      '-datasource.oauth2.clientID=id',
      '-datasource.oauth2.clientSecret=s3cret',
      '-datasource.oauth2.tokenUrl=http://idp/token',
      '-datasource.oauth2.scopes=a;b',
      '-datasource.oauth2.endpointParams={"audience":"x"}',
    );
    expect(options?.http.oauth2).toMatchObject({
      clientId: 'id',
      tokenUrl: 'http://idp/token',
      scopes: ['a', 'b'],
      endpointParams: { audience: 'x' },
    });
  });

  it('reads an http_config file instead of flags', () => {
    const options = read('--datasource.http-config-file=FOLDER/http.yml');
    expect(options?.http.proxy.url.reveal()).toBe('http://proxy:3128');
    expect(options?.http.authorization?.credentialsFile).toBe(join(folder, 'token'));
  });

  it.each([
    [['--datasource.basic-auth.password=x'], 'needs --datasource.basic-auth.username'],
    [['--datasource.basic-auth.username=u', '--datasource.bearer-token=t'], 'cannot be used together'],
    [['--datasource.bearer-token=t', '--datasource.bearer-token-file=FOLDER/token'], 'cannot be used together'],
    [['--datasource.bearer-token-file=/nowhere/token'], 'no such file'],
    [
      ['--datasource.http-config-file=/nowhere/http.yml'],
      '--datasource.http-config-file /nowhere/http.yml: no such file',
    ],
    [
      ['--datasource.http-config-file=FOLDER/http.yml', '--datasource.tenant=a'],
      'and --datasource.tenant cannot be used together',
    ],
    [['--datasource.oauth2.client-id=x'], 'OAuth 2.0 needs'],
    [['--datasource.headers=s3cret'], /^(?!.*s3cret).*expected NAME:VALUE/],
    [['--datasource.tls-cert-file=a'], 'must be used together'],
    [['--datasource.max-concurrency=0'], 'must be above 0'],
    [
      [
        '--datasource.oauth2.client-id=x',
        '--datasource.oauth2.token-url=http://i',
        '--datasource.oauth2.endpoint-params=[]x',
      ],
      'expected a JSON object of strings',
    ],
  ])('rejects %j', (argv, message) => expect(() => read(...argv)).toThrow(message));
});
