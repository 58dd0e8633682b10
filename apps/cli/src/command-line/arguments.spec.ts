import { describe, expect, it } from 'vitest';
import { parseLabelArguments } from './arguments';

const labels = { alertname: 'DiskFull', instance: 'db1' };

describe('parseLabelArguments', () => {
  it.each([
    ['an alertname and labels', ['DiskFull', 'instance=db1'], labels],
    ['labels with quotes', ['alertname="DiskFull"', 'instance="db1"'], labels],
    ['a list with quotes', ['alertname="DiskFull", instance="db1"'], labels],
    ['a list with quotes, split by the shell', ['alertname="DiskFull",', 'instance="db1"'], labels],
    ['what other commands print', ['{alertname="DiskFull", instance="db1"}'], labels],
    ['the same without quotes, as the shell splits it', ['{alertname=DiskFull,', 'instance=db1}'], labels],
    ['values with quotes, commas and spaces', ['{alertname="a \\"b\\", c"}'], { alertname: 'a "b", c' }],
  ])('reads %s', (_, args, expected) => expect(parseLabelArguments(args)).toEqual(expected));

  it.each([
    ['{}', '{}'],
    ['{a="b", c!="d"}', 'c!="d"'],
  ])('rejects %s', (text, wrong) =>
    expect(() => parseLabelArguments([text])).toThrow(`labels must be specified as name=value pairs: ${wrong}`),
  );
});
