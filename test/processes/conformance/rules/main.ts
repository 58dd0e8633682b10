import { runTocsin } from '@tocsin/cli/run';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';

const PROMTOOL = process.env['PROMTOOL'] ?? 'promtool';

interface Verdict {
  readonly isPassed: boolean;
  readonly text: string;
}

/** Runs all test files of directories with `promtool test rules` and `tocsin test rules`. Prints the number of files by
 *  verdict, and the files whose verdicts differ. Exit code 1 if there are any. */
export async function compareRuleTests(directories: readonly string[]): Promise<number> {
  const files = directories.flatMap(testFilesIn);
  const counts = { bothPass: 0, bothFail: 0, different: 0 };
  for (const [at, file] of files.entries()) {
    process.stderr.write(`\r${at + 1}/${files.length} `);
    const [theirs, ours] = [verdictOfPromtool(file), await verdictOfTocsin(file)];
    if (theirs.isPassed === ours.isPassed) counts[ours.isPassed ? 'bothPass' : 'bothFail']++;
    else {
      counts.different++;
      const failed = ours.isPassed ? theirs : ours;
      process.stdout.write(`${file}\n  only ${ours.isPassed ? 'promtool' : 'tocsin'} fails:\n${failed.text}\n`);
    }
  }
  process.stderr.write('\n');
  const { bothPass, bothFail, different } = counts;
  process.stdout.write(
    `${files.length} files: ${bothPass} pass with both, ${bothFail} fail with both, ${different} differ\n`,
  );
  return different > 0 ? 1 : 0;
}

/** A file counts as a test file if it has the keys that every one needs. */
function testFilesIn(directory: string): string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
  const files = names.filter((name) => /\.(?:ya?ml|test)$/.test(name)).map((name) => resolve(directory, name));
  return files.filter((file) => {
    const text = readFileSync(file, 'utf8');
    return /^rule_files:/m.test(text) && /^\s*-?\s*(?:alert_rule_test|promql_expr_test):/m.test(text);
  });
}

function verdictOfPromtool(file: string): Verdict {
  const { status, stdout, stderr, error } = spawnSync(PROMTOOL, ['test', 'rules', file], { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return { isPassed: status === 0, text: stdout + stderr };
}

async function verdictOfTocsin(file: string): Promise<Verdict> {
  let text = '';
  const write = (part: string): void => void (text += part);
  const code = await runTocsin(['test', 'rules', file], {}, { out: write, err: write });
  return { isPassed: code === 0, text };
}
