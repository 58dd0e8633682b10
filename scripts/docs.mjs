// `npm run docs` builds the documentation website, and `-- dev` serves a live preview. Other arguments go to VitePress.
import { root, run } from './lib/process.mjs';
import { ensureInstalled } from './lib/setup.mjs';

// The website has its own package.json, because only this command needs its packages.
await ensureInstalled(`${root}docs/`);

const [command, ...args] = process.argv[2] === 'dev' ? process.argv.slice(2) : ['build', ...process.argv.slice(2)];
const { code } = await run('docs/node_modules/.bin/vitepress', [command, 'docs', ...args], { show: true });
if (code === 0) console.log('The website is in docs/.vitepress/dist/.');
process.exit(code);
