// Forbids cycles between directories, even through type-only imports. Tests are exempt, because they combine
// directories.
import config, { TESTS } from './.dependency-cruiser.mjs';

export default {
  forbidden: [{ name: 'no-folder-cycles', scope: 'folder', severity: 'error', from: {}, to: { circular: true } }],
  options: { ...config.options, exclude: { path: TESTS } },
};
