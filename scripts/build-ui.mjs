// Builds the web UI into dist/ui/ and compresses its files, so that the server does not do that for each request.
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, constants, gzipSync } from 'node:zlib';
import { build } from 'vite';
import { root } from './lib/process.mjs';

const directory = `${root}dist/ui/`;

await build({ configFile: `${root}apps/ui/vite.config.ts`, logLevel: 'warn' });

// Flatten the output, because the server doesn't read subdirectories.
for (const name of readdirSync(`${directory}assets`)) renameSync(`${directory}assets/${name}`, directory + name);
rmSync(`${directory}assets`, { recursive: true });

for (const name of readdirSync(directory)) {
  if (/\.(html|md)$/.test(name)) continue;
  const text = readFileSync(directory + name);
  const quality = { [constants.BROTLI_PARAM_QUALITY]: 10, [constants.BROTLI_PARAM_SIZE_HINT]: text.length };
  writeFileSync(`${directory}${name}.br`, brotliCompressSync(text, { params: quality }));
  writeFileSync(`${directory}${name}.gz`, gzipSync(text, { level: 9 }));
}
