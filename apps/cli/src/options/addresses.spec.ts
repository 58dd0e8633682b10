import { describe, expect, it } from 'vitest';
import { parseCommandLine } from '../testing/parse-command-line';
import { readRedisOptions } from './addresses';

const options = (...argv: string[]) => readRedisOptions(parseCommandLine('notifier', argv).flags);

describe('readRedisOptions', () => {
  it('has certificates for TLS', () => {
    const files = ['--redis.tls-ca-file=ca.crt', '--redis.tls-cert-file=tls.crt', '--redis.tls-key-file=tls.key'];
    expect(options('--redis.url=rediss+sentinel://r/main', ...files)).toMatchObject({
      url: 'rediss+sentinel://r/main',
      prefix: 'tocsin',
      tls: { caFile: 'ca.crt', certFile: 'tls.crt', keyFile: 'tls.key' },
    });
  });

  it.each([
    [['--redis.url=rediss://r', '--redis.tls-cert-file=a'], /must be used together/],
    [['--redis.url=redis://r', '--redis.tls-ca-file=a'], /^--redis\.tls-ca-file requires TLS; use a rediss/],
    [['--redis.url=redis://:a@r', '--redis.password-file=a'], /remove one of them/],
    [['--redis.url=redis://r', '--redis.sentinel-password=a'], /requires Sentinel/],
  ])('rejects %j', (argv, reason) => {
    expect(() => options(...argv)).toThrow(reason);
  });

  it('is null without Redis', () => {
    expect(options()).toBeNull();
  });
});
