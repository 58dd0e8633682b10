import { describe, expect, it } from 'vitest';
import { extractExpression } from './alert-origin';

describe('extractExpression', () => {
  it.each([
    ['http://prometheus:9090/graph?g0.expr=up+%3D%3D+0&g0.tab=1', 'up == 0'],
    ['http://prometheus:9090/alerts', ''],
    ['javascript:x?g0.expr=up', ''],
    ['', ''],
  ])('%j: %s', (url, expr) => expect(extractExpression(url)).toBe(expr));
});
