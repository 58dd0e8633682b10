// `npm run generate-protobuf`: regenerates the TypeScript code of the protobuf schemas.
// The generator takes 100 MB and is rarely needed, so npx fetches it instead of every `npm install`.
import manifest from '../package.json' with { type: 'json' };
import { fail, run } from './lib/process.mjs';

const DIRECTORY = 'libs/common/src/protobuf';

const packages = ['@bufbuild/buf@1.76.0', `@bufbuild/protoc-gen-es@${manifest.dependencies['@bufbuild/protobuf']}`];
const template = {
  version: 'v2',
  clean: true,
  inputs: [{ directory: `${DIRECTORY}/schemas` }],
  plugins: [{ local: 'protoc-gen-es', opt: 'target=ts', out: `${DIRECTORY}/generated` }],
};

const options = ['--yes', '--ignore-scripts', ...packages.map((name) => `--package=${name}`)];
const { code, output } = await run('npx', [...options, 'buf', 'generate', `--template=${JSON.stringify(template)}`]);
if (code !== 0) fail(`${output}buf generate failed: see above.`);
console.log(`Wrote ${DIRECTORY}/generated/`);
