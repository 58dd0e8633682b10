// `node scripts/ci-summary.mjs DIRECTORY SECONDS` prints the time of each stage and the slowest test files, from what
// `.ci/run` has written to the directory.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const SLOWEST_FILES = 20;

const [directory, totalSeconds] = process.argv.slice(2);
const read = (name) => readFileSync(join(directory, name), 'utf8');

/** Formats seconds as in `12:05`, padded to the width of a column. */
function formatTime(seconds) {
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`.padStart(7);
}

const reports = readdirSync(directory).filter((name) => name.endsWith('.json'));
const files = reports.flatMap((name) => JSON.parse(read(name)).files).sort((a, b) => b.durationMs - a.durationMs);
if (files.length > 0) console.log('\nThe slowest test files:');
for (const { name, durationMs } of files.slice(0, SLOWEST_FILES)) {
  console.log(`${formatTime(durationMs / 1_000)}  ${name}`);
}

console.log('\n   Time    CPU  Stage');
for (const line of read('stages').trimEnd().split('\n')) {
  // Bash writes the times with the decimal separator of the locale.
  const [name, ...numbers] = line.replaceAll(',', '.').split(' ');
  const [status, wall, user, system] = numbers.map(Number);
  console.log(`${formatTime(wall)}${formatTime(user + system)}  ${name}${status === 0 ? '' : ' FAILED'}`);
}
console.log(`${formatTime(totalSeconds)}         in total`);
