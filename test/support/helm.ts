import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** For `go install`, if there is neither `helm` nor `micromamba` on the PATH. */
const HELM = 'helm.sh/helm/v4/cmd/helm@v4.3.2';

/** Types of all resources. */
const TYPES = ['kubernetes-models@5.1.0', '@kubernetes-models/prometheus-operator@6.0.0'];

const CACHE = fileURLToPath(new URL('../../node_modules/.cache/tocsin-helm', import.meta.url));
const TSC = fileURLToPath(new URL('../../node_modules/.bin/tsc', import.meta.url));

const works = (program: string): boolean => spawnSync(program, ['--help']).status === 0;

/** Returns what is missing for tests with Helm, or '' if nothing is. */
export function whyNoHelm(): string {
  return ['helm', 'micromamba', 'go'].some(works) ? '' : 'helm, micromamba or go';
}

/**
 * Finds Helm on this machine or installs it from conda-forge. The last resort is to build it from source, which takes
 * five minutes, once.
 */
export function provideHelm(): string {
  if (works('helm')) return 'helm';
  const prefix = join(CACHE, 'program');
  const program = join(prefix, 'bin/helm');
  if (works(program)) return program;
  const create = ['create', '--yes', '--quiet', '--prefix', prefix, '--channel', 'conda-forge', 'kubernetes-helm=4'];
  if (spawnSync('micromamba', create, { stdio: 'inherit' }).status === 0) return program;
  const env = { ...process.env, GOBIN: join(prefix, 'bin'), GOFLAGS: '-mod=mod' };
  execFileSync('go', ['install', HELM], { env, stdio: 'inherit' });
  return program;
}

export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels: Record<string, string>;
    readonly annotations?: Record<string, string>;
  };
}

/** Checks fields and types of resources, also for unknown fields. Returns the errors. */
export function findTypeErrors(manifests: readonly Manifest[]): string {
  mkdirSync(CACHE, { recursive: true });
  if (!existsSync(join(CACHE, 'node_modules'))) {
    writeFileSync(join(CACHE, 'package.json'), '{"type":"module"}');
    execFileSync('npm', ['install', '--no-audit', '--no-fund', '--silent', ...TYPES], { cwd: CACHE });
  }
  const lines = manifests.map((manifest, at) => {
    const isOperator = manifest.apiVersion.startsWith('monitoring.coreos.com/');
    const from = `${isOperator ? '@kubernetes-models/prometheus-operator' : 'kubernetes-models'}/${manifest.apiVersion}`;
    return `import type { I${manifest.kind} as Type${at} } from '${from}';
export const manifest${at}: Type${at} = ${JSON.stringify(manifest, null, 1)};`;
  });
  writeFileSync(join(CACHE, 'manifests.ts'), lines.join('\n'));
  const compilerOptions = { noEmit: true, strict: true, skipLibCheck: true, module: 'nodenext', types: [] };
  writeFileSync(join(CACHE, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['manifests.ts'] }));
  return spawnSync(TSC, ['--pretty', 'false'], { cwd: CACHE, encoding: 'utf8' }).stdout;
}
