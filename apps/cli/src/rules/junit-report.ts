import { sumBy } from '@tocsin/common/collections';
import { escapeHtml } from '@tocsin/go/text/escape';

/** The results of a test file. */
export interface JunitSuite {
  readonly name: string;
  readonly startedAt: Date;
  /** Why none of the file's tests could run. Null if they ran. */
  readonly error: string | null;
  readonly cases: readonly { readonly name: string; readonly failures: readonly string[] }[];
}

/** Formats test results as JUnit XML, as promtool does. Source: Prometheus's `util/junitxml`. */
export function formatJunitReport(suites: readonly JunitSuite[]): string {
  return `<testsuites>${suites.map(suiteText).join('')}</testsuites>`;
}

function suiteText({ name, startedAt, error, cases }: JunitSuite): string {
  const failures = sumBy(cases, (one) => one.failures.length);
  const attributes = {
    name,
    tests: error === null ? cases.length : 1,
    failures,
    errors: error === null ? 0 : 1,
    skipped: 0,
    timestamp: startedAt.toISOString().slice(0, 19),
  };
  const written =
    error === null
      ? cases.map(caseText)
      : [element('testcase', { name: 'unknown' }, element('error', {}, escapeXml(error)))];
  return element('testsuite', attributes, written.join(''));
}

function caseText({ name, failures }: JunitSuite['cases'][number]): string {
  return element('testcase', { name }, failures.map((text) => element('failure', {}, escapeXml(text))).join(''));
}

function element(name: string, attributes: Readonly<Record<string, string | number>>, content: string): string {
  const written = Object.entries(attributes).map(([key, value]) => ` ${key}="${escapeXml(String(value))}"`);
  return `<${name}${written.join('')}>${content}</${name}>`;
}

/** Escapes text, and replaces the characters that XML forbids, such as the color codes of `--diff`, as Go does. */
function escapeXml(text: string): string {
  return escapeHtml(text.replace(/[\x00-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]/g, '\ufffd'));
}
