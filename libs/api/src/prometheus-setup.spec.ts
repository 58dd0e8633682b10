import { describe, expect, it } from 'vitest';
import { formatAlertingSection } from './prometheus-setup';

describe('formatAlertingSection', () => {
  it.each([
    ['http://me:secret@tocsin:9093', "['tocsin:9093']\n"],
    ['http://[::1]/', "['[::1]:80']\n"],
    ['https://example.org/alerts/', "['example.org:443']\n      scheme: https\n      path_prefix: /alerts\n"],
  ])('points Prometheus to %s', (url, end) => {
    expect(formatAlertingSection(new URL(url)).split('targets: ')[1]).toBe(end);
  });
});
