import { execFileSync, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { RunningProcess } from './process';
import { TempDirectory } from './temp-directory';

/** What `npm run package` writes. */
export const PACKAGES = fileURLToPath(new URL('../../packages', import.meta.url));

/** Prepares the system in new namespaces, so that its mounts, processes and network end with it. */
const PREPARE = `
mount -t tmpfs tmpfs "$SCRATCH"
cd "$SCRATCH"
mkdir upper work root
mount -t overlay overlay -o "lowerdir=$SYSTEM,upperdir=upper,workdir=work" root
mkdir root/packages
mount --bind "$PACKAGES" root/packages
mount --bind "$DIRECTORY" root/mnt
echo '127.0.0.1 localhost' > root/etc/hosts
ip link set lo up
`;

const ENVIRONMENT = 'env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root';

const RUN = `
mount -t proc proc root/proc
exec ${ENVIRONMENT} chroot root sh -euc "$SCRIPT"
`;

/** Boots systemd, which runs the script as a service and ends with its exit code. The settings of this machine's kernel are read-only. */
const BOOT = `
printf '%s' "$SCRIPT" > root/script
cat > root/etc/systemd/system/script.service <<'END'
[Unit]
SuccessAction=exit
FailureAction=exit
[Service]
Type=oneshot
TimeoutStartSec=180
ExecStart=/bin/sh -eu /script
ExecStopPost=/bin/sh -c '[ $SERVICE_RESULT = success ] || journalctl --no-pager'
StandardOutput=append:/output
StandardError=append:/output
END
mount --bind root/dev root/dev
mount -t sysfs -o ro sysfs root/sys
mkdir cgroups root/old
mount -t cgroup2 cgroup2 cgroups
own=cgroups/tocsin-test-$(basename "$SCRATCH")
mkdir "$own"
echo 0 > "$own/cgroup.procs"
code=0
unshare --mount --pid --fork --kill-child --cgroup --uts --ipc sh -euc '
  mount -t proc proc root/proc
  mount --bind root/proc/sys root/proc/sys
  mount -o remount,bind,ro root/proc/sys
  mount -t cgroup2 cgroup2 root/sys/fs/cgroup
  cd root
  pivot_root . old
  umount -l /old
  exec ${ENVIRONMENT} container=test /lib/systemd/systemd --unit=script.service
' || code=$?
cat root/output
echo 0 > cgroups/cgroup.procs
find "$own" -depth -type d -exec rmdir {} +
exit $code
`;
const NAMESPACES = ['--mount', '--net', '--pid', '--fork', '--kill-child'];

/** Returns why this machine cannot run an empty system, or '' if it can. */
export function whyNoEmptySystem(): string {
  if (process.getuid?.() !== 0) return 'root';
  for (const program of ['debootstrap', 'ip', 'npm', 'unshare']) {
    if (spawnSync(program, ['--version']).error !== undefined) return program;
  }
  return spawnSync('unshare', [...NAMESPACES, 'true']).status === 0 ? '' : 'namespaces';
}

/** A minimal Debian with systemd, without Node.js and network. Each script starts from the same files, with the built packages in
 *  `/packages`. */
export class EmptySystem {
  private constructor(
    private readonly directory: TempDirectory,
    /** The directory with the system's files. Don't change them. */
    readonly system: string,
  ) {}

  /** Downloads Debian's packages, unless TOCSIN_TEST_EMPTY_SYSTEM names a directory made by the same command. */
  static create(): EmptySystem {
    const directory = new TempDirectory();
    const existing = process.env['TOCSIN_TEST_EMPTY_SYSTEM'];
    const system = existing ?? directory.file('system');
    if (existing === undefined) {
      execFileSync('debootstrap', ['--variant=minbase', '--include=systemd', 'bookworm', system]);
    }
    return new EmptySystem(directory, system);
  }

  /** Returns what the script prints. Throws if a command in it fails. It finds `directory` at `/mnt`. */
  run(script: string, directory = PACKAGES): Promise<string> {
    return this.enter(PREPARE + RUN, script, directory);
  }

  /** Like `run`, after systemd has started. */
  boot(script: string): Promise<string> {
    return this.enter(PREPARE + BOOT, script, PACKAGES);
  }

  private async enter(how: string, script: string, directory: string): Promise<string> {
    const scratch = new TempDirectory();
    try {
      const env = { SCRATCH: scratch.path, SYSTEM: this.system, PACKAGES, DIRECTORY: directory, SCRIPT: script };
      const running = await RunningProcess.spawn({
        command: 'unshare',
        args: [...NAMESPACES, 'sh', '-euc', how],
        env,
      });
      const { code } = await running.exited;
      if (code !== 0) throw new Error(`exit code ${code}:\n${running.output}`);
      return running.output;
    } finally {
      await scratch.stop();
    }
  }

  async stop(): Promise<void> {
    await this.directory.stop();
  }
}
