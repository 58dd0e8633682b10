// How the program is bundled, both by the build and by `npm run dev`.
import manifest from '../../package.json' with { type: 'json' };
import { decoratorMetadata } from './nest-plugins.mjs';
import { root } from './process.mjs';
import { branch, revision } from './revision.mjs';

export const PROGRAM_ENTRY = 'apps/cli/src/main.ts';

/**
 * The packages that stay unbundled: those with native code or worker files, and those that only some receivers or
 * commands need.
 */
export const LEFT_OUT = [
  'msgpackr-extract',
  'handlebars',
  'nodemailer',
  'node-ical',
  '@aws-sdk/client-sns',
  '@aws-sdk/credential-providers',
];

/**
 * The packages of optional features, by the name of their bundle. The launcher reads a bundle when the program first
 * imports one of its packages, so a feature that is off takes no memory. Import them with `await import()`.
 */
export const ON_DEMAND = {
  // Fastify loads these only for routes with a JSON Schema, which `createAdapter` rules out.
  'json-schema': ['@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler'],
  mcp: ['@modelcontextprotocol/server'],
  openid: ['openid-client'],
  redis: ['bullmq', 'ioredis'],
  slack: ['@slack/socket-mode'],
  // `@opentelemetry/api` is not listed, because prom-client always loads it. Its two copies work together.
  tracing: [
    '@opentelemetry/core',
    '@opentelemetry/otlp-transformer',
    '@opentelemetry/resources',
    '@opentelemetry/sdk-trace',
  ],
};

/** Optional packages of NestJS that are not installed. */
const OPTIONAL = [
  '@fastify/multipart',
  '@fastify/static',
  '@fastify/view',
  '@nestjs/microservices',
  '@nestjs/platform-express',
  '@nestjs/websockets',
  'class-transformer',
  'class-validator',
];

/** The packages that aren't in the program's bundle. */
export const EXTERNAL = [...LEFT_OUT, ...Object.values(ON_DEMAND).flat(), ...OPTIONAL];

const { version } = manifest;

/** The esbuild options for the program and its packages. */
export const BUNDLE_OPTIONS = {
  absWorkingDir: root,
  tsconfig: `${root}scripts/lib/tsconfig.json`,
  outExtension: { '.js': '.cjs' },
  bundle: true,
  format: 'cjs',
  banner: { js: 'const __url = require("node:url").pathToFileURL(__filename).href;' },
  // Rewrite `import()`, which would bypass the launcher's `require`.
  supported: { 'dynamic-import': false },
  alias: {
    // Use the browser build, because the Node.js build reads an environment variable for every token, which is slow.
    yaml: `${root}node_modules/yaml/browser/index.js`,
    // Use the ESM builds, which esbuild can tree-shake. NestJS uses only a tenth of RxJS.
    rxjs: `${root}node_modules/rxjs/dist/esm/index.js`,
    'rxjs/operators': `${root}node_modules/rxjs/dist/esm/operators/index.js`,
  },
  plugins: [decoratorMetadata],
  platform: 'node',
  target: 'node24',
  loader: { '.lua': 'text', '.hbs': 'text' },
  sourcemap: true,
  // Releases include the source maps. Stack traces need only their positions, which are a third of the size.
  sourcesContent: false,
  minifyWhitespace: true,
  lineLimit: 120,
  define: { TOCSIN_BUILD: JSON.stringify({ version, branch, revision }), 'import.meta.url': '__url' },
  logLevel: 'warning',
};
