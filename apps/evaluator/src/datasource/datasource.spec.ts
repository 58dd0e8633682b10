import { describe, expect, it } from 'vitest';
import { seriesText } from './datasource';

describe('seriesText', () => {
  it.each([
    [{ __name__: 'up' }, 'up'],
    [{ __name__: 'up', job: 'a"b', 'k8s.pod': 'c' }, 'up{job="a\\"b", "k8s.pod"="c"}'],
    [{ __name__: 'http.requests', job: 'a' }, '{"http.requests", job="a"}'],
    [{ job: 'a' }, '{job="a"}'],
    [{}, '{}'],
  ])('prints %j as %s', (labels, text) => expect(seriesText(labels)).toBe(text));
});
