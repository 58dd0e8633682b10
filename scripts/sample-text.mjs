// Prints random passages for a readability check: `sample-text.mjs docs|code COUNT [SEED]`.
// docs/contributing/writing.md explains how to use them.
import { execFileSync } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';

const [kind, count, seed = randomUUID()] = process.argv.slice(2);
const SOURCES = {
  docs: { files: /^(README|docs\/(?!contributing\/).*)\.md$/, listPassages: listDocPassages },
  code: { files: /^(apps|libs)\/(?!.*(\.spec\.|\.contract\.|\/testing\/)).*\.tsx?$/, listPassages: listCodePassages },
};
const source = SOURCES[kind];
if (source === undefined || !(Number(count) > 0)) {
  console.error('usage: sample-text.mjs docs|code COUNT [SEED]');
  process.exit(1);
}

const files = execFileSync('git', ['ls-files'], { encoding: 'utf8' }).split('\n');
const passages = files
  .filter((file) => source.files.test(file))
  .flatMap((file) => source.listPassages(file, readFileSync(file, 'utf8')));
// Sorting by a hash shuffles the passages, and the same seed gives the same order.
const ranked = passages.map((text) => ({ text, rank: createHash('sha256').update(`${seed}${text}`).digest('hex') }));
ranked.sort((a, b) => a.rank.localeCompare(b.rank));
console.log(`${count} of ${passages.length} passages, seed ${seed}`);
for (const [index, { text }] of ranked.slice(0, Number(count)).entries()) console.log(`\n=== ${index + 1}. ${text}`);

/** Returns each paragraph, list item, and table row of at least ten words, with its heading and table header. */
function listDocPassages(file, text) {
  const passages = [];
  let heading = '';
  for (const block of text.replaceAll(/^ *```.*?^ *```$/gms, '').split(/\n\n+/)) {
    if (block.startsWith('#')) heading = block;
    if (/^(#|!\[|<)/.test(block)) continue;
    const isTable = block.startsWith('|');
    const header = isTable ? `${block.split('\n')[0]}\n` : '';
    const parts = isTable ? block.split('\n').slice(2) : block.split(/\n(?=- |\d\. )/);
    for (const part of parts) {
      if (part.split(/[\s|]+/).length >= 10) passages.push(`${file}, under "${heading}"\n${header}${part}`);
    }
  }
  return passages;
}

/** Returns each comment and each exported name, marked with `>`, and the lines around it. */
function listCodePassages(file, text) {
  const lines = text.split('\n');
  const passages = [];
  for (const [index, line] of lines.entries()) {
    const startsComment = /^\s*\/[*/]/.test(line) && !/^\s*\/\//.test(lines[index - 1] ?? '');
    const isExport = /^export (abstract |async )?(function|class|interface|type|const)/.test(line);
    if (!startsComment && !isExport) continue;
    const first = Math.max(0, index - 6);
    const excerpt = lines.slice(first, index + 10).map((one, at) => `${first + at === index ? '>' : ' '} ${one}`);
    passages.push(`${file}:${index + 1}, ${isExport ? 'name' : 'comment'}\n${excerpt.join('\n')}`);
  }
  return passages;
}
