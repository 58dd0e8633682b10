import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { measureCpuMs } from '@tocsin/common/testing/cpu-time';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Their texts are short, or come from our code or from the operator's own files. */
const UNCHECKED = [
  'apps/notifier/src/receivers/templates/handlebars/hbs-helpers.ts',
  'apps/notifier/src/receivers/templates/template-errors.ts',
  'libs/config/src/file-pattern.ts',
  'libs/go-template/src/basic-types.ts',
  'libs/go/src/time/rfc3339.ts',
];

const LENGTH = 10_000;

/** For texts of this length, linear expressions need less than 1 ms, quadratic ones more than 75 ms. */
const MAX_MS = 50;

const repeated = [
  ...' \t\n\raAe01_-/.:"\'`\\([{<&%@=+#,$?|*!',
  ...['a.', 'a:', 'a ', 'a,', 'a=', '1.', '\\"', '\\a', '"a', '//', '://', '?a=', '${', '%{', '{{', '(?', '&#'],
];
const texts = repeated.flatMap((part) => {
  const text = part.repeat(LENGTH / part.length);
  return [text, `${text}\u0001\n`];
});
texts.push(`0x${'a'.repeat(LENGTH)}\u0001`);

interface Found {
  readonly place: string;
  readonly regex: RegExp;
}

/** Without the web UI, which runs in the user's browser. */
function sources(): string[] {
  return ['apps', 'libs']
    .flatMap((kind) => readdirSync(join(root, kind)).map((name) => `${kind}/${name}`))
    .filter((folder) => folder !== 'apps/ui')
    .flatMap((folder) =>
      readdirSync(join(root, folder, 'src'), { recursive: true }).map((file) => `${folder}/src/${String(file)}`),
    )
    .filter(
      (file) => file.endsWith('.ts') && !/\.(?:spec|contract)\.ts$|\/testing\//.test(file) && !UNCHECKED.includes(file),
    );
}

/** The expressions in a file that repeat something without a limit. */
function regularExpressions(file: string): Found[] {
  const found: Found[] = [];
  const source = ts.createSourceFile(file, readFileSync(join(root, file), 'utf8'), ts.ScriptTarget.Latest);
  const visit = (node: ts.Node): void => {
    if (ts.isRegularExpressionLiteral(node) && /[*+]|,\}/.test(node.text)) {
      const end = node.text.lastIndexOf('/');
      const line = source.getLineAndCharacterOfPosition(node.getStart(source)).line + 1;
      const regex = new RegExp(node.text.slice(1, end), node.text.slice(end + 1));
      found.push({ place: `${file}:${line} ${node.text}`, regex });
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}

function isSlow(regex: RegExp): boolean {
  const run = (text: string): void => {
    regex.lastIndex = 0;
    if (regex.global) text.replace(regex, '');
    else regex.exec(text);
  };
  // Measuring takes longer than most expressions, so all texts are tried together first.
  if (measureCpuMs(() => texts.forEach(run)) <= MAX_MS) return false;
  // Other work of this process can only slow down some of the runs.
  return texts.some((text) => [1, 2, 3].every(() => measureCpuMs(() => run(text)) > MAX_MS));
}

describe('regular expressions', () => {
  it('need linear time for texts from outside', () => {
    const slow = sources()
      .flatMap(regularExpressions)
      .filter(({ regex }) => isSlow(regex));
    expect(slow.map(({ place }) => place)).toEqual([]);
  });
});
