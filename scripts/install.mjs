// Installs the npm packages if they are missing or outdated. This is the only script that must run on an older Node.js,
// such as 20. With `--build`, which needs Node.js 24, it also builds the program.
import { rmSync } from 'node:fs';
import { fail, root, run } from './lib/process.mjs';
import { build, ensureInstalled } from './lib/setup.mjs';

await ensureInstalled();

const installedNode = `${root}node_modules/.bin/node`;
if ((await run(installedNode, ['--version'])).code !== 0) {
  // npm installs the Node.js binary even where it can't run, such as on Alpine. Remove it, or it shadows the system's.
  rmSync(installedNode, { force: true });
  if (parseInt(process.versions.node) < 24) fail('Tocsin needs Node.js 24 or newer: please install it.');
}

if (process.argv[2] === '--build') await build();
