import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { relabelConfigs } from '@tocsin/labels/relabel/relabel.schema';
import { describe, expect, it } from 'vitest';
import { getAlertsPath, buildEndpoints } from './discovered-endpoints';
import type { TargetGroup } from './target-group';

function group(addresses: readonly string[], labels = {}): TargetGroup {
  return { targets: addresses.map((address) => ({ __address__: address })), labels };
}

function found(groups: readonly TargetGroup[], relabelling = '') {
  const parsed = parseYaml(relabelling);
  const decoded = parsed.ok ? decodeDocument(parsed.document, relabelConfigs('utf8')) : parsed;
  if (!decoded.ok) throw new Error('invalid relabelling');
  return buildEndpoints(groups, { scheme: 'http', alertsPath: '/api/v2/alerts', relabelConfigs: decoded.value });
}

describe('buildEndpoints', () => {
  it('removes duplicates', () => {
    expect(found([group(['a:9093', 'b']), group(['a:9093', '[::1]:9093'])])).toEqual({
      active: ['http://a:9093/api/v2/alerts', 'http://b/api/v2/alerts', 'http://[::1]:9093/api/v2/alerts'],
      dropped: [],
      problems: [],
    });
  });

  it('uses scheme and path from the labels of the group', () => {
    const groups = [group(['a'], { __scheme__: 'https', __alerts_path__: '/am/api/v2/alerts' })];
    expect(found(groups).active).toEqual(['https://a/am/api/v2/alerts']);
  });

  it.each([
    ['drops', '[{source_labels: [zone], regex: eu, action: drop}]', ['http://b/api/v2/alerts']],
    [
      'moves to https',
      '[{target_label: __scheme__, replacement: https}]',
      ['https://a/api/v2/alerts', 'https://b/api/v2/alerts'],
    ],
    [
      'changes the port',
      '[{source_labels: [__address__], target_label: __address__, replacement: "$1:1"}]',
      ['http://a:1/api/v2/alerts', 'http://b:1/api/v2/alerts'],
    ],
    ['changes the path', '[{target_label: __alerts_path__, replacement: /x}]', ['http://a/x', 'http://b/x']],
  ])('applies relabeling that %s', (_, relabelling, active) => {
    const result = found([group(['a'], { zone: 'eu' }), group(['b'])], relabelling);
    expect(result.active).toEqual(active);
    expect(result.dropped).toEqual(active.length === 1 ? ['http://a/api/v2/alerts'] : []);
  });

  it('reports invalid addresses and uses the others', () => {
    expect(found([group(['http://a', '', 'b', 'c.1:80'])])).toEqual({
      active: ['http://b/api/v2/alerts'],
      dropped: [],
      problems: [
        `"http://a" is not a valid hostname: write targets: ['a'], scheme: http`,
        '"" is not a valid hostname: write one HOST:PORT for each target',
        'c.1 is not an IP address, and the last part of a name must not be a number: use an alias',
      ],
    });
  });

  it.each([
    ['/', '/api/v2/alerts'],
    ['', '/api/v2/alerts'],
    ['am/', '/am/api/v2/alerts'],
    ['//a//b', '/a/b/api/v2/alerts'],
  ])('posts below the prefix %j to %s', (prefix, path) => expect(getAlertsPath(prefix)).toBe(path));
});
