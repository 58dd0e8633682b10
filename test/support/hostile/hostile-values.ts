import { type Random } from '../random';

const TEXTS = [
  '',
  ' ',
  '\0',
  '0',
  '-1',
  '1e309',
  'NaN',
  '__proto__',
  'constructor',
  '../../../../etc/passwd',
  '%00%ff%2e%2e%2f',
  '{{',
  '{{ . }}',
  '{{ range .Alerts }}{{ template "__subject" $ }}{{ end }}',
  '{{ define "x" }}{{ template "x" . }}{{ end }}{{ template "x" . }}',
  '{{ printf "%1000000000d" 1 }}',
  '{{ reReplaceAll "(a*)*$" "x" "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!" }}',
  '{{#each alerts}}{{#each ../alerts}}{{status}}{{/each}}{{/each}}',
  '(a+)+$',
  '((((((((((a*)*)*)*)*)*)*)*)*)*)*b',
  '[^]{1000}{1000}',
  '<script>alert(1)</script>',
  "'; DROP TABLE alerts; --",
  '\r\nSet-Cookie: a=b\r\n\r\n',
  '\u202e\ufeff\u0000\uffff',
  '\ud800',
  '💾'.repeat(50),
  '9999-12-31T23:59:59Z',
  '0000-01-01T00:00:00Z',
  '2026-01-01T00:00:00+99:99',
  '2026-13-45',
  '106751d',
  '1ns',
  'up{a=~".*"}[100y:1ms]',
  'sum(sum(sum(sum(sum(up)))))',
] as const;

const OTHERS = [null, true, false, 0, -0, -1, 1.5, 2 ** 53, -1e308, [], {}, [[[[[]]]]]] as const;

/** How long the JSON of a repeated list may get. Nested repetitions could otherwise exceed the longest string. */
const MAX_REPEATED_LENGTH = 64 * 2 ** 20;

/** Fields of all requests, so that some random objects have the right ones. */
const FIELDS = [
  ...['labels', 'annotations', 'startsAt', 'endsAt', 'generatorURL', 'alertname', 'severity', 'matchers', 'name'],
  ...['value', 'isRegex', 'isEqual', 'comment', 'createdBy', 'id', 'config', 'alerts', 'silences', 'duration', 'at'],
  ...['template', 'type', 'language', 'receiver', 'alert', 'record', 'expr', 'for', 'time', 'status', 'integration'],
];

/** Parameters of all queries. */
export const PARAMETERS = [
  ...['filter', 'active', 'silenced', 'inhibited', 'muted', 'receiver', 'receiver_matchers', 'limit', 'cursor'],
  ...['query', 'time', 'start', 'end', 'step', 'timeout', 'match[]', 'type', 'group_limit', 'group_next_token'],
  ...[
    'g0.expr',
    'since',
    'until',
    'from',
    'to',
    'kind',
    'fingerprint',
    'alert',
    'rule_name[]',
    'exclude_alerts',
    'alert_labels',
  ],
];

export function hostileText(random: Random): string {
  const text = random.pick(TEXTS);
  if (random.integer(1, 40) > 1) return text;
  // Long runs of one character are slow for careless regular expressions.
  return (text || ' ').repeat(random.integer(1_000, 50_000)).slice(0, 50_000);
}

export function hostileValue(random: Random, depth = 3): unknown {
  const kind = random.integer(1, depth > 0 ? 10 : 7);
  if (kind <= 5) return hostileText(random);
  if (kind <= 7) return random.pick(OTHERS);
  const size = random.integer(0, random.integer(1, 30) === 1 ? 500 : 4);
  const items = Array.from({ length: size }, () => hostileValue(random, depth - 1));
  if (kind === 8) return items;
  return Object.fromEntries(items.map((item) => [random.pick([...FIELDS, hostileText(random)]), item]));
}

/** Replaces, adds, repeats and removes parts of a valid value. */
export function mutated(value: unknown, random: Random): unknown {
  const chance = random.integer(1, 12);
  if (chance === 1) return hostileValue(random);
  if (Array.isArray(value)) {
    const items = value.map((item) => mutated(item, random));
    if (chance !== 2) return items;
    const length = Math.min(random.integer(0, 300), Math.ceil(MAX_REPEATED_LENGTH / JSON.stringify(items).length));
    return Array.from({ length }, () => items).flat();
  }
  if (typeof value !== 'object' || value === null) return chance === 3 ? hostileText(random) : value;
  const entries = Object.entries(value).map(([key, item]) => [key, mutated(item, random)] as const);
  if (chance === 4) entries.splice(random.integer(0, entries.length), 1);
  if (chance === 5) entries.push([random.pick([...FIELDS, hostileText(random)]), hostileValue(random)]);
  return Object.fromEntries(entries);
}
