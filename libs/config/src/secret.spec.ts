import { createLogger } from '@tocsin/common/log/logger';
import { describe, expect, it } from 'vitest';
import { hideUrlSecrets, Secret } from './secret';
import { inspect } from 'node:util';

describe('Secret', () => {
  it.each([
    ['text', (secret: Secret) => `${secret}`],
    ['concatenation', (secret: Secret) => '' + secret],
    ['JSON', (secret: Secret) => JSON.parse(JSON.stringify({ secret })).secret as string],
    ['inspection', (secret: Secret) => inspect(secret)],
  ])('is hidden by %s unless it is empty', (_, print) => {
    expect([print(new Secret('hunter2')), print(new Secret(''))]).toEqual(['<secret>', '']);
  });

  it.each([
    ['by itself', new Secret('hunter2'), '<secret>'],
    ['inside an object', { url: new Secret('hunter2') }, '"{\\"url\\":\\"<secret>\\"}"'],
  ])('is hidden in the log %s', (_, value, text) => {
    const lines: string[] = [];
    createLogger({ level: 'info', format: 'logfmt', write: (line) => lines.push(line) }).info('m', { value });
    expect(lines).toEqual([expect.stringContaining(` msg=m value=${text}\n`)]);
  });

  it('is hidden inside other values', () => {
    const secret = new Secret('hunter2');
    expect(inspect({ deep: [secret] }, { depth: 9, showHidden: true })).not.toContain('hunter2');
    expect(Object.keys(secret)).toEqual([]);
    expect(secret.reveal()).toBe('hunter2');
  });

  it.each([
    ['http://me:pw@host:9090/a?b=c', 'http://me:xxxxx@host:9090/a?b=c'],
    ['redis://:pw@host,redis://x:y@z', 'redis://:xxxxx@host,redis://x:xxxxx@z'],
    ['http://host:9090/a@b', 'http://host:9090/a@b'],
    ['http://host/a?b=c&apiKey=s3cret&access_token=x#d', 'http://host/a?b=c&apiKey=xxxxx&access_token=xxxxx#d'],
    ['https://host/a?se=2026-12-21&sig=s3cret', 'https://host/a?se=2026-12-21&sig=xxxxx'],
    ['http://me@host:9090', 'http://me@host:9090'],
    [
      '"Get \\"http://a/?b=1\\u0026token=abc\\u0026key=d\\": EOF"',
      '"Get \\"http://a/?b=1\\u0026token=xxxxx\\u0026key=xxxxx\\": EOF"',
    ],
    ['http://a/?auth%5Btoken%5D=abc&x%3Akey=d', 'http://a/?auth%5Btoken%5D=xxxxx&x%3Akey=xxxxx'],
    ['http://a/scrape?target=redis%3A%2F%2Fme%3Apw%40db', 'http://a/scrape?target=xxxxx'],
    ['http://a/probe?target=http%3A%2F%2Fb%3A80%3Fc%3Dd', 'http://a/probe?target=http%3A%2F%2Fb%3A80%3Fc%3Dd'],
    ['http://a/?token=\\ab\\cd&e=f', 'http://a/?token=xxxxx&e=f'],
  ])('shows %s as %s', (text, shown) => expect(hideUrlSecrets(text)).toBe(shown));
});
