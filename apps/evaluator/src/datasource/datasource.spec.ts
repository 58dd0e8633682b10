import { describe, expect, it } from 'vitest';
import { formatSeries } from './datasource';

describe('formatSeries', () => {
  it.each([
    [{ __name__: 'up' }, 'up'],
    [{ __name__: 'up', job: 'a"b', 'k8s.pod': 'c' }, 'up{job="a\\"b", "k8s.pod"="c"}'],
    [{ __name__: 'http.requests', job: 'a' }, '{"http.requests", job="a"}'],
    [{ job: 'a' }, '{job="a"}'],
    [{}, '{}'],
  ])('prints %j as %s', (labels, text) => expect(formatSeries(labels)).toBe(text));
});
