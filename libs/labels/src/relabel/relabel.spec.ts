import { decodeDocument } from '@tocsin/config/decode';
import { parseYaml } from '@tocsin/config/parse-yaml';
import { describe, expect, it } from 'vitest';
import { type LabelNameMode, formatLabelSet } from '../label-set';
import { relabel, type RelabelConfig } from './relabel';
import { relabelConfigs } from './relabel.schema';

function read(text: string, mode: LabelNameMode = 'utf8') {
  const parsed = parseYaml(text);
  if (!parsed.ok) throw new Error('not YAML');
  return decodeDocument(parsed.document, relabelConfigs(mode));
}

function configsOf(text: string, mode?: LabelNameMode): RelabelConfig[] {
  const decoded = read(text, mode);
  if (!decoded.ok) throw new Error(decoded.findings.map(({ message }) => message).join('\n'));
  return decoded.value;
}

const labels = { a: 'foo', b: 'bar', c: 'baz' };

describe('relabel', () => {
  it.each([
    [
      'copies what a group matches',
      '{source_labels: [a], regex: "f(.*)", target_label: d, replacement: "ch${1}-ch$1"}',
      '+d=choo-choo',
    ],
    [
      'joins several labels',
      '{source_labels: [a, b], regex: "f(.*);(.*)r", target_label: a, replacement: "b${1}${2}m"}',
      '+a=boobam',
    ],
    ['joins labels with a custom separator', '{source_labels: [a, b], separator: "-", target_label: d}', '+d=foo-bar'],
    ['uses the whole value by default', '{source_labels: [a], target_label: d}', '+d=foo'],
    ['sets a fixed value', '{target_label: d, replacement: x}', '+d=x'],
    [
      'changes nothing if the regex does not match the whole value',
      '{source_labels: [a], regex: fo, target_label: d}',
      '',
    ],
    [
      'removes a label whose new value is empty',
      '{source_labels: [a], regex: "(f).*", target_label: b, replacement: "$2"}',
      '-b',
    ],
    ['removes a label with an empty replacement', '{target_label: b, replacement: ""}', '-b'],
    [
      'makes the name of the label, too',
      '{source_labels: [a], regex: "(f)(.*)", target_label: "${1}_x", replacement: "$2"}',
      '+f_x=oo',
    ],
    [
      'skips a name that comes out empty',
      '{source_labels: [a], regex: "f(x?).*", target_label: "$1", replacement: y}',
      '',
    ],
    [
      'knows groups by name',
      '{source_labels: [a], regex: "f(?P<rest>.*)", target_label: d, replacement: "${rest}$$"}',
      '+d=oo$',
    ],
    ['keeps a match', '{source_labels: [a], regex: "f.*", action: keep}', ''],
    ['drops others', '{source_labels: [a], regex: "o", action: keep}', null],
    ['drops a match', '{source_labels: [a], regex: "no-match|foo", action: DROP}', null],
    ['keeps equal labels', '{source_labels: [a], target_label: a, action: keepequal}', ''],
    ['drops different labels', '{source_labels: [a], target_label: b, action: keepequal}', null],
    ['drops equal labels', '{source_labels: [a], target_label: a, action: dropequal}', null],
    ['treats a missing label as empty', '{source_labels: [x], target_label: y, action: keepequal}', ''],
    ['hashes', '{source_labels: [c], target_label: d, modulus: 1000, action: hashmod}', '+d=976'],
    ['copies labels to other names', '{regex: "(a|b)", replacement: "x_$1", action: labelmap}', '+x_a=foo +x_b=bar'],
    ['drops labels', '{regex: "a|x", action: labeldrop}', '-a'],
    ['keeps labels', '{regex: "[ab]", action: labelkeep}', '-c'],
    ['converts to upper case', '{source_labels: [a], target_label: a, action: uppercase}', '+a=FOO'],
    ['converts to lower case', '{source_labels: [a], target_label: a, action: lowercase}', ''],
  ])('%s: %s', (_, config, change) => {
    const after = relabel(labels, configsOf(`[${config}]`));
    if (change === null || after === null) return expect(after).toBe(change);
    const wanted = new Map<string, string>(Object.entries(labels));
    for (const part of change.split(' ').filter((text) => text !== '')) {
      const [name = '', value = ''] = part.slice(1).split('=');
      if (part.startsWith('+')) wanted.set(name, value);
      else wanted.delete(name);
    }
    expect(formatLabelSet(after)).toBe(formatLabelSet(Object.fromEntries(wanted)));
  });

  it('applies rules in order until one drops the labels', () => {
    const first = '{source_labels: [a], target_label: d, replacement: "$1!"}';
    const sees = (value: string) => configsOf(`[${first}, {source_labels: [d], regex: "${value}", action: drop}]`);
    expect(relabel(labels, sees('foo'))).toEqual({ ...labels, d: 'foo!' });
    expect(relabel(labels, sees('foo!'))).toBeNull();
  });

  it('matches line breaks with the dot of a regex', () => {
    const rule = '{source_labels: [a], regex: "line1.*(line2)", target_label: d}';
    expect(relabel({ a: 'line1\nline2' }, configsOf(`[${rule}]`))).toEqual({ a: 'line1\nline2', d: 'line2' });
    expect(relabel({ a: 'x\ny' }, configsOf('[{source_labels: [a], regex: "x.*", action: drop}]'))).toBeNull();
  });

  it('only creates valid names', () => {
    const rule = '[{source_labels: [a], regex: "(.*)", target_label: "${1}"}]';
    expect(relabel({ a: 'b.c' }, configsOf(rule))).toEqual({ a: 'b.c', 'b.c': 'b.c' });
    expect(relabel({ a: 'b.c' }, configsOf(rule, 'classic'))).toEqual({ a: 'b.c' });
  });

  it('returns the same labels without rules', () => {
    expect(relabel(labels, [])).toBe(labels);
  });
});

describe('relabelConfigs rejects', () => {
  it.each([
    ['{action: replce}', 'unknown relabel action "replce"'],
    ['{action: }', 'relabel action cannot be empty'],
    ['{source_labels: [a]}', "relabel configuration for replace action requires 'target_label' value"],
    ['{action: hashmod, target_label: x}', 'relabel configuration for hashmod requires non-zero modulus'],
    ['{action: lowercase, target_label: x, replacement: y}', "'replacement' can not be set for lowercase action"],
    [
      '{action: keepequal, target_label: x, regex: "(.*)"}',
      "keepequal action requires only 'source_labels' and `target_label`, and no other fields",
    ],
    ['{action: labeldrop, source_labels: [a]}', "labeldrop action requires only 'regex', and no other fields"],
    ['{target_label: x, regex: "("}', 'error parsing regexp: missing closing ): `^(?s:()$`'],
    ['{target_label: x, source_labels: [""]}', '"" is not a valid label name'],
    ['{target_label: x, regexp: "x"}', 'unknown field "regexp", did you mean "regex"?'],
  ])('%s', (config, problem) => {
    const decoded = read(`[${config}]`);
    expect(decoded.ok ? [] : decoded.findings.map(({ message }) => message)).toEqual([problem]);
  });

  it.each([
    ['{target_label: a.b}', '"a.b" is invalid \'target_label\' for replace action'],
    ['{target_label: "a.$1"}', '"a.$1" is invalid \'target_label\' for replace action'],
    ['{action: labelmap, replacement: "x.$1"}', '"x.$1" is invalid \'replacement\' for labelmap action'],
  ])('%s with classic names', (config, problem) => {
    const decoded = read(`[${config}]`, 'classic');
    expect(decoded.ok ? [] : decoded.findings.map(({ message }) => message)).toEqual([problem]);
    expect(read(`[${config}]`).ok).toBe(true);
  });
});
