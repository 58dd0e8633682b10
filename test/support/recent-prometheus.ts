import { execFile, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

/** Prometheus 3.15.1. Its Go module is versioned as 0.x. */
const MODULE = 'github.com/prometheus/prometheus@v0.315.1';

const BUILT = fileURLToPath(new URL('../../node_modules/.cache/tocsin-prometheus/prometheus', import.meta.url));

const run = promisify(execFile);

/**
 * Returns a Prometheus of version 2.51 or later, which has `alert_relabel_configs` for each set of Alertmanagers.
 *
 * Debian 12 and conda-forge have older ones. If the one on the PATH is too old, this builds Prometheus from source,
 * which takes minutes the first time. It throws if that is necessary and Go 1.21 or later isn't installed.
 */
export async function provideRecentPrometheus(): Promise<string> {
  if (isRecent('prometheus')) return 'prometheus';
  if (existsSync(BUILT)) return BUILT;
  const options = { cwd: tmpdir(), env: { ...process.env, GOWORK: 'off', CGO_ENABLED: '0' } };
  // `go install` rejects the module, because its go.mod has a `replace` directive.
  const download = await run('go', ['mod', 'download', '-json', MODULE], options);
  const { Dir: source } = JSON.parse(download.stdout) as { Dir: string };
  // Without the SDKs for service discovery, there is much less to compile.
  await run('go', ['build', '-tags=remove_all_sd', '-o', BUILT, './cmd/prometheus'], { ...options, cwd: source });
  return BUILT;
}

function isRecent(program: string): boolean {
  const { stdout, stderr } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  const [, major, minor] = /version (\d+)\.(\d+)/.exec(`${stdout}${stderr}`) ?? [];
  return Number(major) > 2 || (Number(major) === 2 && Number(minor) >= 51);
}
