// `node scripts/typecheck.mjs PATH`: checks the types of one project's files with the settings of tsconfig.json.
// `tsc` would also check every file that they import, so a run over all projects would check the libraries many times.
import { createRequire, enableCompileCache } from 'node:module';
import { resolve } from 'node:path';
import { fail, root } from './lib/process.mjs';

enableCompileCache();
const ts = createRequire(import.meta.url)('typescript');

const target = resolve(process.argv[2] ?? '.');
const isInTarget = (file) => file === target || file.startsWith(`${target}/`);

const { config } = ts.readConfigFile(`${root}tsconfig.json`, ts.sys.readFile);
const { options, fileNames, errors } = ts.parseJsonConfigFileContent(config, ts.sys, root);
const ownFiles = fileNames.filter(isInTarget);
if (ownFiles.length === 0) fail(`tsconfig.json includes no file in ${target}`);

// Add the ambient declarations, such as the one for `*.lua`, explicitly, because no file imports them.
const declarations = fileNames.filter((file) => file.endsWith('.d.ts'));
const program = ts.createProgram([...ownFiles, ...declarations], options);

const diagnostics = [...errors, ...program.getOptionsDiagnostics()];
for (const file of program.getSourceFiles()) {
  const isImportedFromElsewhere = fileNames.includes(file.fileName) && !isInTarget(file.fileName);
  if (isImportedFromElsewhere || program.isSourceFileFromExternalLibrary(file)) continue;
  diagnostics.push(...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file));
}
if (diagnostics.length > 0) fail(ts.formatDiagnostics(diagnostics, ts.createCompilerHost(options)));
