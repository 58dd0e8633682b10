import { execFile, type ExecFileOptions, execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TempDirectory } from './temp-directory';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));

/** The settings that the Dockerfile gives the image. */
export interface ImageConfig {
  readonly User: string;
  readonly WorkingDir: string;
  readonly Env: readonly string[];
  readonly Entrypoint: readonly string[];
  /** `Test` is `CMD`, followed by the command. */
  readonly Healthcheck: { readonly Test: readonly string[] };
}

/** Mounts the image as `docker run --read-only` does, and runs the arguments in it with the image's user and directory. */
const RUN = `
mount --bind "$IMAGE" "$SCRATCH/root"
cd "$SCRATCH/root"
cp -a data "$SCRATCH/data"
mount --bind "$SCRATCH/data" data
mount -t proc proc proc
mount --rbind /dev dev
mount -o remount,bind,ro .
ip link set lo up
exec unshare --root=. --wd="$WORKDIR" --setuid="\${IDS%:*}" --setgid="\${IDS#*:}" env -i "$@"
`;

export function hasBuildah(): boolean {
  return spawnSync('buildah', ['--version']).status === 0;
}

/** Tocsin's image, built from the Dockerfile without a container engine or a registry. Needs root. */
export class Image {
  config!: ImageConfig;
  private mounted = '';
  private readonly storage = new TempDirectory();

  /** Builds the image. A minimal Debian in the directory `system` stands in for the two base images. */
  async build(system: string): Promise<void> {
    await this.commitBaseImages(system);
    // The stand-ins have the names of the base images, but not their digests.
    const withoutDigests = readFileSync(join(ROOT, 'Dockerfile'), 'utf8').replace(/@sha256:\w+/g, '');
    const file = this.storage.write('Dockerfile', withoutDigests);
    await this.buildah('build', `--file=${file}`, '--pull-never', '--format=docker', '--tag=tocsin', ROOT);
    const inspected = await this.buildah('inspect', '--type=image', 'tocsin');
    this.config = (JSON.parse(inspected) as { Docker: { config: ImageConfig } }).Docker.config;
    this.mounted = await this.buildah('mount', await this.buildah('from', '--pull-never', 'tocsin'));
    // A container engine adds this file.
    writeFileSync(join(this.mounted, 'etc/hosts'), '127.0.0.1 localhost\n');
  }

  /** Runs a shell script in a new container without a network, and returns what it printed. Throws if a command fails. */
  async run(script: string): Promise<string> {
    const scratch = new TempDirectory();
    const { User, WorkingDir, Env } = this.config;
    const env = { ...process.env, IMAGE: this.mounted, SCRATCH: scratch.path, IDS: User, WORKDIR: WorkingDir };
    const namespaces = ['--mount', '--net', '--pid', '--fork', '--kill-child'];
    const command = ['sh', '-euc', `mkdir "$SCRATCH/root"${RUN}`, 'sh', ...Env, 'sh', '-euc', `exec 2>&1\n${script}`];
    try {
      return await runProgram('unshare', [...namespaces, ...command], { env, timeout: 150_000, killSignal: 'SIGKILL' });
    } finally {
      await scratch.stop();
    }
  }

  async stop(): Promise<void> {
    await this.storage.stop();
  }

  private async commitBaseImages(system: string): Promise<void> {
    const base = await this.buildah('from', 'scratch');
    await this.buildah('add', base, system, '/');
    await this.buildah('config', '--env=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin', base);
    await this.buildah('commit', base, 'debian:bookworm-slim');

    const npm = realpathSync(execFileSync('which', ['npm'], { encoding: 'utf8' }).trim());
    await this.buildah('add', base, process.execPath, '/usr/local/bin/node');
    await this.buildah('add', base, join(dirname(npm), '..'), '/usr/local/lib/node_modules/npm');
    await this.buildah('run', base, 'ln', '-s', '../lib/node_modules/npm/bin/npm-cli.js', '/usr/local/bin/npm');
    // The build must reach the same npm registry as this machine.
    const registry = execFileSync('npm', ['config', 'get', 'registry'], { cwd: '/', encoding: 'utf8' }).trim();
    await this.buildah('config', `--env=npm_config_registry=${registry}`, base);
    const authorities = process.env['NODE_EXTRA_CA_CERTS'];
    if (authorities !== undefined) {
      await this.buildah('add', base, realpathSync(authorities), '/etc/extra-ca.pem');
      await this.buildah('config', '--env=NODE_EXTRA_CA_CERTS=/etc/extra-ca.pem', base);
    }
    await this.buildah('commit', '--rm', base, 'node:24-bookworm-slim');
  }

  /** Runs buildah with a storage of its own, and returns its standard output. */
  private async buildah(...args: readonly string[]): Promise<string> {
    const storage = [`--root=${this.storage.file('root')}`, `--runroot=${this.storage.file('run')}`];
    const env = { ...process.env, BUILDAH_ISOLATION: 'chroot' };
    const output = await runProgram('buildah', [...storage, '--storage-driver=vfs', ...args], { env });
    return output.trim();
  }
}

/** Returns the standard output of a program. If it fails, the error contains both of its output streams. */
async function runProgram(command: string, args: readonly string[], options: ExecFileOptions): Promise<string> {
  try {
    const { stdout } = await promisify(execFile)(command, args, { ...options, encoding: 'utf8', maxBuffer: Infinity });
    return stdout;
  } catch (error) {
    const { stdout, stderr } = error as { stdout: string; stderr: string };
    throw new Error(`${command} failed:\n${stdout}${stderr}`, { cause: error });
  }
}
