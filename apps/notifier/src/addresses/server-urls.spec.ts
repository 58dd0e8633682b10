import type { Platform } from '@tocsin/state/instance/platform';
import { describe, expect, it } from 'vitest';
import { ServerUrls } from './server-urls';

const options = { externalUrl: undefined, routePrefix: undefined, egress: { refusal: () => null } };
const platform = { hostname: 'box' } as Platform;

describe('ServerUrls', () => {
  it.each([
    ['the configured port', { host: undefined, port: 9093 }, 'http://box:9093'],
    ['the actual port if any free one is configured', { host: undefined, port: 0 }, 'http://box:41234'],
    ['the actual port of a systemd socket', { fd: 3 }, 'http://box:41234'],
  ])('contain %s', (_, address, expected) => {
    const urls = new ServerUrls({ ...options, listen: [address] }, platform);
    urls.setListener('port' in address && address.port !== 0 ? address.port : 41_234, false);
    expect(urls.external).toBe(expected);
  });

  it('take the route prefix from the external URL', () => {
    const urls = new ServerUrls({ ...options, externalUrl: 'https://example.com/alerts/', listen: [] }, platform);
    expect([urls.external, urls.routePrefix]).toEqual(['https://example.com/alerts', '/alerts']);
  });

  it('reject an invalid external URL', () => {
    expect(() => new ServerUrls({ ...options, externalUrl: 'example', listen: [] }, platform)).toThrow('external URL');
  });
});
