import { describe, expect, it } from 'vitest';
import { listSelectors, getValueType } from './expressions';
import { ALL_FEATURES } from './features';
import { parseExpression, parseMetricSelector } from './parse-expression';
import { printExpression } from './print-expression';

describe('parseExpression', () => {
  it('returns the position of each part', () => {
    const text = 'sum(rate(foo{a="b"}[5m] offset 1h)) by (job)\n  > 5';
    const parsed = parseExpression(text);
    expect(parsed).toMatchObject({ ok: true, expression: { kind: 'binary', left: { kind: 'aggregation' } } });
    if (!parsed.ok || parsed.expression.kind !== 'binary') return;
    const { left, right } = parsed.expression;
    expect(text.slice(left.start, left.end)).toBe('sum(rate(foo{a="b"}[5m] offset 1h)) by (job)');
    expect(text.slice(right.start, right.end)).toBe('5');
  });

  it('attaches an offset to its selector without changing the precedence of the operators around it', () => {
    expect(parseExpression('a > b offset 1d * 2')).toMatchObject({
      expression: {
        operator: '>',
        left: { name: 'a', offset: 0 },
        right: { operator: '*', left: { name: 'b', offset: 86_400_000 }, right: { value: 2 } },
      },
    });
  });

  it('returns all type errors', () => {
    const parsed = parseExpression('rate(foo) + "x"\n  + abs(1, 2)');
    expect(parsed).toMatchObject({
      ok: false,
      error: '1:6: parse error: expected type range vector in call to function "rate", got instant vector',
      errors: [
        { start: 5, end: 8 },
        { start: 12, message: 'binary expression must contain only scalar and instant vector types' },
        { start: 20, message: 'expected 1 argument(s) in call to "abs", got 2' },
        { start: 24, message: 'expected type instant vector in call to function "abs", got scalar' },
      ],
    });
  });

  it('counts columns in bytes', () => {
    const parsed = parseExpression('foo{ä="ö"}');
    expect(parsed).toMatchObject({ ok: false, error: "1:5: parse error: unexpected character inside braces: 'ä'" });
    expect(parseExpression('{"ä"="ö"} bar')).toMatchObject({
      ok: false,
      error: '1:13: parse error: unexpected identifier "bar"',
    });
  });

  it.each(['limitk(1, foo)', 'foo + fill(0) bar', 'info(foo)', 'http.requests{é="a"}'])(
    'accepts %s only with its feature',
    (text) => {
      expect(parseExpression(text).ok).toBe(false);
      expect(parseExpression(text, ALL_FEATURES).ok).toBe(true);
    },
  );

  it.each([
    ['http.requests{service.name="a"}', 'http.requests{"service.name"="a"}'],
    ['sum by (é) (温度 + on (a.b) x.)', 'sum by ("é") (温度 + on ("a.b") x.)'],
    ['rate.x + Inf.y + 𝒳', 'rate.x + Inf.y + 𝒳'],
  ])('reads any letters and dots in names without quotes: %s', (text, printed) => {
    const parsed = parseExpression(text, ALL_FEATURES);
    expect(parsed.ok && printExpression(parsed.expression)).toBe(printed);
  });

  it.each(['.a', 'x{.a="b"}', 'a\u0301', 'a.b(x)'])('still rejects %s', (text) => {
    expect(parseExpression(text, ALL_FEATURES).ok).toBe(false);
  });

  it.each([
    ['parentheses', '('.repeat(100_000)],
    ['signs', '-'.repeat(100_000)],
    ['operators', `1${'+1'.repeat(100_000)}`],
    ['powers', `1${'^1'.repeat(100_000)}`],
    ['calls', 'abs('.repeat(100_000)],
    ['durations', `foo[${'('.repeat(100_000)}`],
  ])('rejects deep nesting: %s', (_, text) => {
    const parsed = parseExpression(text, ALL_FEATURES);
    expect(parsed).toMatchObject({
      ok: false,
      error: expect.stringMatching(/^1:\d+: parse error: expression is nested too deeply$/),
    });
  });

  it('parses, checks and prints expressions just below the limit', () => {
    const texts = [
      `${'sum('.repeat(399)}foo${')'.repeat(399)}`,
      `foo${' + foo'.repeat(1_990)}`,
      `foo${' ^ foo'.repeat(330)}`,
    ];
    for (const text of texts) {
      const parsed = parseExpression(text);
      expect(parsed.ok && printExpression(parsed.expression)).toBe(text);
      expect(parsed.ok && getValueType(parsed.expression)).toBe('vector');
      expect(parsed.ok && listSelectors(parsed.expression).length).toBeGreaterThan(0);
    }
  });
});

describe('deviations from Prometheus 3.16', () => {
  it('prints the labels of `info` so that they can be parsed again', () => {
    const parsed = parseExpression('info(x, {})', ALL_FEATURES);
    expect(parsed.ok && printExpression(parsed.expression)).toBe('info(x, {})');
  });

  it('rejects NaN as an offset', () => {
    expect(parseExpression('x offset nan')).toMatchObject({
      ok: false,
      error: '1:10: parse error: duration out of range',
    });
  });
});

describe('listSelectors', () => {
  it('returns all selectors of an expression', () => {
    const parsed = parseExpression(
      'topk(scalar(n), a{x="1"}) / on (x) -(b offset 5m) or sum(rate({__name__=~"c.*"}[5m]))',
    );
    const selectors = parsed.ok ? listSelectors(parsed.expression) : [];
    expect(selectors.map(({ matchers }) => matchers)).toEqual([
      [{ name: '__name__', operator: '=', value: 'n' }],
      [
        { name: 'x', operator: '=', value: '1' },
        { name: '__name__', operator: '=', value: 'a' },
      ],
      [{ name: '__name__', operator: '=', value: 'b' }],
      [{ name: '__name__', operator: '=~', value: 'c.*' }],
    ]);
  });
});

describe('parseMetricSelector', () => {
  it('returns the matchers of a selector, which may match everything', () => {
    expect(parseMetricSelector('up{job!="x"}')).toEqual({
      ok: true,
      matchers: [
        { name: 'job', operator: '!=', value: 'x' },
        { name: '__name__', operator: '=', value: 'up' },
      ],
    });
    expect(parseMetricSelector('{}')).toEqual({ ok: true, matchers: [] });
  });

  it('rejects other expressions', () => {
    expect(parseMetricSelector('up[5m]')).toMatchObject({ ok: false, error: '1:3: parse error: unexpected "["' });
    expect(parseMetricSelector('1 + up')).toMatchObject({
      ok: false,
      error: '1:1: parse error: unexpected number "1"',
    });
  });
});
