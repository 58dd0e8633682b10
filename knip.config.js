// Knip finds unused files, exports, and packages, and imports of packages that no package.json lists.
// `verify` sets KNIP_DISABLE_RAW_TRANSFER, because Knip's parser would otherwise reserve gigabytes of memory.
import { globSync, readFileSync } from 'node:fs';
import { TOOLS } from './scripts/lib/tool-entries.mjs';

/** The root also pins the packages of each project. Knip checks in the project whether they are used. */
const packagesOfProjects = globSync('{apps,libs}/*/package.json').flatMap((path) => {
  const { dependencies, devDependencies } = JSON.parse(readFileSync(path, 'utf8'));
  return Object.keys({ ...dependencies, ...devDependencies });
});

export default {
  // Only this repository imports our packages, so being listed in `exports` doesn't make a file used.
  includeSubpathExports: true,
  ignoreExportsUsedInFile: { interface: true, type: true },
  // The generator exports every protobuf message.
  ignoreIssues: { '**/*_pb.ts': ['exports', 'types'] },
  // Tests run programs that don't come from npm, and a second name for a value is not dead code.
  exclude: ['binaries', 'duplicates'],
  workspaces: {
    '.': {
      entry: [
        ...Object.values(TOOLS).flat(),
        '.dependency-cruiser*.mjs',
        'docs/.vitepress/*.mjs',
        'scripts/*.mjs',
        'scripts/lib/{launcher.cjs,test-reporter.mjs,*.d.mts}',
        'scripts/package/image.mjs',
        'test/processes/browser/doc-images.mjs',
      ],
      project: ['{scripts,test}/**/*.{ts,mjs,cjs}'],
      ignoreDependencies: [
        ...packagesOfProjects,
        // The PromQL editor needs these peer dependencies.
        '@codemirror/lint',
        '@lezer/common',
        // Compiled decorators import it.
        '@oxc-project/runtime',
        // docs/package.json installs these.
        'minisearch',
        'vitepress',
        // These are loaded by their paths.
        'axe-core',
        'typescript-native',
      ],
      nx: { config: ['nx.json', 'scripts/project.json'] },
    },
    // This worker thread is the only one whose types no file imports.
    'libs/state': { entry: ['src/disk/writer.worker.ts'] },
    // Vite puts this file in place of `re2js`.
    'apps/ui': { entry: ['src/features/filter/regex-engine.ts'] },
  },
};
