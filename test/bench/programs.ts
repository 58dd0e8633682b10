import { spawnSync } from 'node:child_process';
import { availableParallelism, cpus, loadavg, totalmem } from 'node:os';
import { PROGRAM } from '../support/tocsin';
import { type BenchOptions } from './options';

/** The names of the official release and of Debian's package. */
const ALERTMANAGER_COMMANDS = ['alertmanager', 'prometheus-alertmanager'];

/** Returns the program that `--peer` names, or else the first Alertmanager on the PATH. Null if there is none. */
export function lookUpAlertmanager({ alertmanager }: BenchOptions): string | null {
  return alertmanager ?? ALERTMANAGER_COMMANDS.find(canRun) ?? null;
}

/** Returns the same program as `lookUpAlertmanager`, but throws if there is none. */
export function findAlertmanager(options: BenchOptions): string {
  const found = lookUpAlertmanager(options);
  if (found === null) throw new Error('there is no Alertmanager on the PATH; name one with --peer PATH');
  return found;
}

export function canRun(program: string): boolean {
  return spawnSync(program, ['--version']).error === undefined;
}

/** Returns the name and the version of a program, such as `Redis 7.0.15`. Throws if the program can't be started. */
export function describeProgram(name: string, program: string): string {
  const { stdout, stderr, error } = spawnSync(program, ['--version'], { encoding: 'utf8' });
  if (error) throw new Error(`cannot run ${name} (${program}): ${error.message}`);
  const version = /\d+\.\d+\.\d+/.exec(stdout + stderr)?.[0];
  return `${name} ${version ?? '(unknown version)'}`;
}

/** Returns Tocsin's version and commit, and the version of Node.js. Throws if the program isn't built. */
export function describeTocsin(): string {
  const { stdout, stderr, status } = spawnSync(PROGRAM, ['--version'], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`cannot run ${PROGRAM}: ${stderr}`);
  const version = /version (\S+)/.exec(stdout)?.[1];
  const revision = /revision: ([0-9a-f]{7})/.exec(stdout)?.[1];
  const commit = revision === undefined ? '' : `commit ${revision}, `;
  return `Tocsin ${version} (${commit}Node.js ${process.versions.node})`;
}

/** Returns a sentence with the date, the hardware, and the load. Call it before the benchmark adds its own load. */
export function describeMachine(): string {
  const date = new Date().toISOString().slice(0, 10);
  const cores = `${availableParallelism()} cores (${cpus()[0]?.model.trim() ?? process.arch})`;
  const memory = `${Math.round(totalmem() / 2 ** 30)} GiB of memory`;
  const [load = 0] = loadavg();
  return `Measured on ${date} on ${cores} with ${memory}. The load average was ${load.toFixed(1)} at the start.`;
}
