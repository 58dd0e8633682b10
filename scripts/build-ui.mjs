// Builds the web page into dist/ui/ and compresses each file once, instead of for each request.
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { build } from 'vite';
import { root } from './lib/process.mjs';

const folder = `${root}dist/ui/`;

await build({ configFile: `${root}apps/ui/vite.config.ts`, logLevel: 'warn' });

// The server reads a single folder without subfolders.
for (const name of readdirSync(`${folder}assets`)) renameSync(`${folder}assets/${name}`, folder + name);
rmSync(`${folder}assets`, { recursive: true });

for (const name of readdirSync(folder)) {
  if (/\.(html|md)$/.test(name)) continue;
  const text = readFileSync(folder + name);
  const quality = { [constants.BROTLI_PARAM_QUALITY]: 10, [constants.BROTLI_PARAM_SIZE_HINT]: text.length };
  writeFileSync(`${folder}${name}.br`, brotliCompressSync(text, { params: quality }));
  writeFileSync(`${folder}${name}.gz`, gzipSync(text, { level: 9 }));
}
