import type { Labels } from '@tocsin/labels/label-set';
import type { MetadataEntry } from '@tocsin/series-store/metric-metadata';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ExpositionFormat, ExpositionParser } from './exposition-parser';
import { parseExposition } from './parse-exposition';

interface Sample {
  readonly labels: Labels;
  readonly value: number;
  readonly timeMs: number | null;
}

function expandSamples(reader: ExpositionParser): Sample[] {
  const samples: Sample[] = [];
  while (reader.next()) {
    const labels = reader.labels();
    if (labels !== null) samples.push({ labels, value: reader.value, timeMs: reader.hasTime ? reader.timeMs : null });
  }
  return samples;
}

/** The samples as `name{label=value} value time`, or the error. */
function read(page: string | Uint8Array, format: ExpositionFormat = 'text'): string[] | string {
  const reader = parseExposition(Buffer.from(page), format);
  const samples = expandSamples(reader).map(({ labels: { __name__: name, ...labels }, value, timeMs }) => {
    const pairs = Object.entries(labels).map(([label, text]) => `${label}=${text}`);
    return `${name}{${pairs.join()}} ${Object.is(value, -0) ? '-0' : value}${timeMs === null ? '' : ` ${timeMs}`}`;
  });
  return reader.error ?? samples;
}

describe('parseExposition › text', () => {
  it('rejects labels of more than 1 MiB, and only skips such a help text', () => {
    const long = 'x'.repeat(1024 * 1024);
    expect(read(`a 1\nb{l="${long}"} 1`)).toBe('line 2: the name and labels have more than 1 MiB: shorten them');
    const names: string[] = [];
    const sink = { isKnown: () => false, add: (name: string) => void names.push(name) };
    const reader = parseExposition(Buffer.from(`# HELP a ${long}\na 1\n# HELP b short\nb 1`), 'text', sink);
    expect([expandSamples(reader).length, names]).toEqual([2, ['b']]);
  });

  it.each([
    ['no line feed at the end', 'a 1', ['a{} 1']],
    ['nothing behind a line that begins with NUL', 'a 1\n\0b 1\n{', ['a{} 1']],
    ['nothing', '', []],
    ['blank lines, blanks and tabs', '\n \n\ta \t1  \n  b\t{ x = "1" , } 2 \n', ['a{} 1', 'b{x=1} 2']],
    ['empty braces', 'a{} 1', ['a{} 1']],
    ['labels without comma', 'a{x="1"y="2" z="3"}4', ['a{x=1,y=2,z=3} 4']],
    ['escapes', String.raw`a{x="\\ \" \n \t"} 1`, ['a{x=\\ " \n \\t} 1']],
    ['braces, commas and line feeds in values', 'a{x="},{\n#"} 1', ['a{x=},{\n#} 1']],
    ['a quoted name', '{"my.metric",a="b"} 1\n{a="b","c d"} 2', ['my.metric{a=b} 1', 'c d{a=b} 2']],
    ['a quoted label', 'a{"my label"="b"} 1', ['a{my label=b} 1']],
    ['times', 'a 1 1700000000123\nb 1 0 ', ['a{} 1 1700000000123', 'b{} 1 0']],
    ['comments', '#\n# EOF\n#HELP\n# HELP\n# TYPE\n# TYPES a b\na 1', ['a{} 1']],
    ['the end of a page with CRLF in comments', '# x\r\n# HELP a b\r\na 1', ['a{} 1']],
    ['TYPE behind samples, and twice', 'a 1\n# TYPE a gauge\n# TYPE a counter\na 2', ['a{} 1', 'a{} 2']],
    ['a series twice', 'a 1\na 2', ['a{} 1', 'a{} 2']],
    [
      'bounds of histograms',
      '# TYPE h histogram\nh_bucket{le="1"} 1\nh_bucket{le="+Inf"} 1\nh_bucket{le="1e-3"} 1\nh_bucket{le="x"} 1',
      ['h_bucket{le=1.0} 1', 'h_bucket{le=+Inf} 1', 'h_bucket{le=0.001} 1', 'h_bucket{le=x} 1'],
    ],
    ['quantiles of summaries', '# TYPE s summary\ns{quantile="0"} 1\ns{le="1"} 1', ['s{quantile=0.0} 1', 's{le=1} 1']],
    ['bounds without a type', 'h_bucket{le="1"} 1', ['h_bucket{le=1} 1']],
  ])('reads %s', (_, page, expected) => expect(read(page)).toEqual(expected));

  it.each([
    ['CRLF', 'a 1\r\n', 'line 1: expected a number, got "1\\r"'],
    ['no value', 'a 1\nb\n', 'line 2: expected a number, got the end of the line'],
    ['something behind the time', 'a 1 2 3', 'line 1: expected a time in ms, got "2"'],
    ['a time with decimals', 'a 1 2.5', 'line 1: expected a time in ms, got "2.5"'],
    ['a negative time', 'a 1 -2', 'line 1: expected a time in ms, got "-2"'],
    ['no name', '{a="b"} 1', 'line 1: the metric has no name'],
    ['an empty name', '{""} 1', 'line 1: the metric has no name'],
    ['__name__ as a label', 'a{__name__="b"} 1', 'line 1: __name__ is not a label here'],
    ['two names', 'a{"b"} 1', 'line 1: there are two names'],
    ['a label twice', 'a{x="1",x="2"} 1', 'line 1: two labels are called "x"'],
    ['an empty label name', 'a{""="2"} 1', 'line 1: the name of a label is empty'],
    ['a label without value', 'a{x} 1', 'line 1: expected = after the label "x"'],
    ['a value without quotes', 'a{x=1} 1', 'line 1: expected a value in quotes for the label "x"'],
    ['labels that do not end', '\na{x="1" 1\n', 'line 2: the labels have no closing }'],
    ['a quote that does not end', 'a{x="1} 1\n', 'line 1: the labels have no closing }'],
    ['a name that starts with a digit', '1a 1', 'line 1: expected the name of a metric, got "1a"'],
    [
      'an unknown type',
      '# TYPE a info',
      'line 1: expected one of counter, gauge, histogram, summary, untyped, got "info"',
    ],
    ['TYPE without a name', '# TYPE 1 gauge', 'line 1: expected the name of a metric, got "1"'],
    ['a label that is not UTF-8', Buffer.from('a{x="\xff"} 1', 'latin1'), 'line 1: a label is not UTF-8'],
    ['HELP that is not UTF-8', Buffer.from('\n# HELP a \xff', 'latin1'), 'line 2: the text is not UTF-8'],
    ['NUL in a line', 'a 1\0', 'line 1: expected a number, got "1\\x00"'],
    ['a line feed after a backslash', 'a{x="1\\\n2"} 1\n', 'line 1: the labels have no closing }'],
  ])('rejects %s', (_, page, error) => expect(read(page)).toBe(error));
});

describe('parseExposition › openmetrics', () => {
  const readOpen = (page: string) => read(`${page}# EOF\n`, 'openmetrics');

  it.each([
    ['nothing', '', []],
    ['times in seconds', 'a 1 1700000000.123\nb 1 -2\n', ['a{} 1 1700000000123', 'b{} 1 -2000']],
    [
      'exemplars',
      'a_total 5 # {trace_id="x"} 0.5 1700000000\na_total{x="1"} 5 12 # {trace_id=" # EOF"} 1\n',
      ['a_total{} 5', 'a_total{x=1} 5 12000'],
    ],
    [
      'counters with _created',
      '# TYPE a counter\na_total 5\na_created 1700000000\n',
      ['a_total{} 5', 'a_created{} 1700000000'],
    ],
    ['a quoted name', '{"a.b",x="1"} 5\n', ['a.b{x=1} 5']],
  ])('reads %s', (_, page, expected) => expect(readOpen(page)).toEqual(expected));

  it.each([
    ['a page that was cut', 'a 1\n', 'line 2: the response does not end with # EOF'],
    ['a line that was cut', 'a 1', 'line 1: expected the end of the line, got the end of the line'],
    ['more behind the end', '# EOF\na 1\n', 'line 2: there is more after # EOF'],
  ])('rejects %s', (_, page, error) => expect(read(page, 'openmetrics')).toBe(error));

  it.each([
    ['comments', '# x\n', 'line 1: expected HELP, TYPE, UNIT or EOF after #'],
    ['blank lines', '\n', 'line 1: expected the name of a metric, got the end of the line'],
    ['a unit that the name does not have', '# UNIT a s\n', 'line 1: expected a name that ends with _s, got "a"'],
    ['HELP without a blank', '# HELP a-b\n', 'line 1: expected a blank after the name, got "-b"'],
    [
      'a line feed in a value',
      'a{x="\n"} 1\n',
      'line 1: the value of the label "x" has a line feed, which is written as \\n',
    ],
    ['two blanks', 'a  1\n', 'line 1: expected a number, got the end of the line'],
    ['blanks between labels', 'a{x="1", y="2"} 1\n', 'line 1: expected the name of a label'],
    ['an endless time', 'a 1 Inf\n', 'line 1: expected a time in seconds, got "Inf"'],
  ])('rejects %s', (_, page, error) => expect(readOpen(page)).toBe(error));
});

describe('parseExposition › metadata', () => {
  function metadataOf(page: string, format: ExpositionFormat): Record<string, MetadataEntry> {
    const found = new Map<string, MetadataEntry>();
    const sink = { isKnown: () => false, add: (name: string, entry: MetadataEntry) => void found.set(name, entry) };
    expandSamples(parseExposition(Buffer.from(page), format, sink));
    return Object.fromEntries(found);
  }

  it('passes on what the text format says', () => {
    const page = '# HELP a A \\\\ \\n "text"\n# TYPE a counter\na 1\n# TYPE b untyped\n# HELP "c.d" x\n# HELP e';
    expect(metadataOf(page, 'text')).toEqual({
      a: { type: 'counter', help: 'A \\ \n "text"', unit: '' },
      b: { type: 'unknown', help: '', unit: '' },
      'c.d': { type: 'unknown', help: 'x', unit: '' },
      e: { type: 'unknown', help: '', unit: '' },
    });
  });

  it('passes on what OpenMetrics says', () => {
    const page = '# TYPE a_seconds info\n# UNIT a_seconds seconds\n# HELP a_seconds \\"x\\"\n# EOF\n';
    expect(metadataOf(page, 'openmetrics')).toEqual({ a_seconds: { type: 'info', help: '"x"', unit: 'seconds' } });
  });
});

describe('parseExposition › any bytes', () => {
  const piece = fc.constantFrom(
    ...'a 1|{|}|"|\\|,|=|\n|#| |# TYPE a histogram\n|# HELP |le="1"|{a="b"} 1 2\n|\xff|é|# EOF'.split('|'),
  );
  const page = fc.oneof(
    fc.uint8Array({ maxLength: 60 }),
    fc.array(piece, { maxLength: 20 }).map((parts) => Buffer.from(parts.join(''), 'latin1')),
  );

  it.each<ExpositionFormat>(['text', 'openmetrics'])('ends with samples or an error: %s', (format) => {
    fc.assert(
      fc.property(page, (bytes) => {
        const reader = parseExposition(bytes, format);
        expandSamples(reader);
        expect(reader.next()).toBe(false);
      }),
      { numRuns: 2_000 },
    );
  });
});
