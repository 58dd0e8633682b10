import { writeFileSync } from 'node:fs';
import { nullLog } from '@tocsin/common/log/log';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { TestAuthority } from '../testing/certificates';
import { WebConfigFile } from './web-config.loader';

const authority = new TestAuthority();
authority.issue('server', 'DNS:localhost');
authority.issue('other', 'DNS:localhost');
const file = authority.file('web.yml');
afterAll(() => authority.remove());

let writes = 0;
function write(yaml: string): void {
  writeFileSync(file, `${yaml}\n#${'x'.repeat(++writes)}\n`);
}

function open(yaml: string, log = nullLog): WebConfigFile {
  write(yaml);
  return new WebConfigFile(file, log);
}

describe('WebConfigFile, at the start,', () => {
  it.each([
    [
      'hello: world',
      `${file}:1:1: unknown field "hello", expected tls_server_config, http_server_config, rate_limit, basic_auth_users`,
    ],
    ['a: b: c', new RegExp(`^${file}:1:\\d+: .*in a value`, 'i')],
    [
      'tls_server_config:\n  cert_file: no.pem\n  key_file: no.key',
      new RegExp(
        `^${file}:2:14: failed to read cert_file \\(${authority.file('no.pem')}\\): no such file\\n` +
          `${file}:3:13: failed to read key_file \\(${authority.file('no.key')}\\): no such file`,
      ),
    ],
    [
      'tls_server_config: {cert_file: server.pem, key_file: other.key}',
      new RegExp(`^${file}:1:32: failed to load X509KeyPair: .*key values mismatch`),
    ],
    ['tls_server_config: {cert: none, key: none}', new RegExp(`^${file}:1:\\d+: failed to load X509KeyPair: `)],
    [
      'tls_server_config: {cert_file: server.pem, key_file: server.key, client_auth_type: RequestClientCert, client_ca_file: server.key}',
      /client CA: no certificate found/,
    ],
  ])('rejects %j', (yaml, message) => expect(() => open(yaml)).toThrow(message));

  it('rejects a missing file', () => {
    expect(() => new WebConfigFile(authority.file('nope.yml'), nullLog)).toThrow(/nope\.yml: no such file/);
  });
});

describe('WebConfigFile, later,', () => {
  it('returns the same object until the file changes', () => {
    const opened = open('{}');
    const first = opened.current();
    expect(opened.current()).toBe(first);
    write('http_server_config: {http2: false}');
    expect(opened.current()).toMatchObject({ config: { value: { http2: false } } });
  });

  it('logs an error once, and recovers when it is fixed', () => {
    const good = 'tls_server_config: {cert_file: server.pem, key_file: server.key}';
    const error = vi.fn();
    const opened = open(good, { ...nullLog, error });
    write(good.replace('server.key', 'other.key'));
    expect(opened.current()).toMatchObject({ config: { ok: true }, tls: { ok: false } });
    opened.current();
    expect(error.mock.calls).toEqual([
      ['Unable to parse configuration', { err: expect.stringContaining('X509KeyPair') }],
    ]);
    write('nonsense');
    expect(opened.current()).toMatchObject({ config: { ok: false }, tls: { ok: false } });
    write(good);
    expect(opened.current()).toMatchObject({ config: { ok: true }, tls: { ok: true } });
    expect(error).toHaveBeenCalledTimes(2);
  });
});
