import type { Plugin } from 'esbuild';

/**
 * An esbuild plugin that leaves third-party packages out of a bundle. The option `packages: 'external'` would also leave
 * out our own, which Node.js can't load because they export TypeScript sources.
 */
export const externalPackages: Plugin = {
  name: 'external-packages',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^[^./]/ }, ({ path, kind }) =>
      kind === 'entry-point' || path.startsWith('@tocsin/') ? undefined : { path, external: true },
    ),
};
