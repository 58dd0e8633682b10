import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { commitTime } from '../lib/revision.mjs';
import { root } from '../lib/process.mjs';

/** Debian's names of the architectures. */
const DEBIAN_ARCHITECTURES = { x64: 'amd64', arm64: 'arm64' };

/**
 * The systemd services, each with its own state directory. `tocsin` conflicts with the others, since they share ports.
 */
const SERVICES = [
  {
    name: 'tocsin',
    description: 'evaluator and notifier',
    command: 'standalone',
    conflicts: 'tocsin-notifier.service tocsin-evaluator.service',
    settings: { CONFIG_FILE: 'alertmanager.yml', EVALUATOR_CONFIG_FILE: 'prometheus.yml' },
  },
  {
    name: 'tocsin-notifier',
    description: 'notifier',
    command: 'notifier',
    conflicts: '',
    settings: { CONFIG_FILE: 'alertmanager.yml' },
  },
  {
    name: 'tocsin-evaluator',
    description: 'evaluator',
    command: 'evaluator',
    conflicts: '',
    settings: { CONFIG_FILE: 'prometheus.yml' },
  },
];

/** Packs the application into `tocsin_VERSION_ARCHITECTURE.deb`. `program` is a `tocsin` that runs on this machine. */
export async function buildDebianPackage(application, architecture, output, program) {
  const directory = `${dirname(application)}/debian-${architecture}`;
  const write = (path, text, mode = 0o644) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text, { mode });
  };
  const copy = (path, source) => write(path, readFileSync(`${root}${source}`));

  cpSync(application, `${directory}/usr/lib/tocsin`, { recursive: true, verbatimSymlinks: true });
  mkdirSync(`${directory}/usr/bin`);
  symlinkSync('../lib/tocsin/bin/tocsin', `${directory}/usr/bin/tocsin`);
  write('usr/share/man/man1/tocsin.1', execFileSync(program, ['--help-man']));
  execFileSync('gzip', ['-9n', `${directory}/usr/share/man/man1/tocsin.1`]);
  write('usr/share/bash-completion/completions/tocsin', execFileSync(program, ['--completion-script-bash']));
  copy('usr/share/doc/tocsin/copyright', 'LICENSE');
  copy('usr/share/doc/tocsin/NOTICE', 'NOTICE');
  for (const service of SERVICES) {
    write(`lib/systemd/system/${service.name}.service`, unit(service));
    copy(`etc/default/${service.name}`, `packaging/debian/default/${service.name}`);
  }
  symlinkSync('../../../lib/tocsin/examples', `${directory}/usr/share/doc/tocsin/examples`);
  for (const name of readdirSync(`${root}packaging/debian/etc`))
    copy(`etc/tocsin/${name}`, `packaging/debian/etc/${name}`);
  write('etc/tocsin/rules.yml', readFileSync(`${application}/examples/monitoring/rules.yml`));
  const settings = ['etc/default', 'etc/tocsin'].flatMap((path) =>
    readdirSync(`${directory}/${path}`).map((name) => `${path}/${name}`),
  );
  // dpkg keeps the user's changes to these files.
  write('DEBIAN/conffiles', settings.map((path) => `/${path}\n`).join(''));

  for (const script of ['postinst', 'prerm', 'postrm']) write(`DEBIAN/${script}`, template(script), 0o755);
  const [size = ''] = execFileSync('du', ['-sk', directory], { encoding: 'utf8' }).split('\t');
  // Debian sorts 1.0.0~rc.1 before 1.0.0, but 1.0.0-rc.1 after it.
  const version = manifest.version.replace('-', '~');
  write('DEBIAN/control', template('control', { version, size, architecture: DEBIAN_ARCHITECTURES[architecture] }));

  // Keep the `~` out of the file name, because GitHub would replace it in release downloads.
  const path = `${output}/tocsin_${manifest.version}_${DEBIAN_ARCHITECTURES[architecture]}.deb`;
  const env = { ...process.env, SOURCE_DATE_EPOCH: commitTime() };
  execFileSync('dpkg-deb', ['--root-owner-group', '-Zgzip', '--build', directory, path], { env, stdio: 'pipe' });
  rmSync(directory, { recursive: true });
  return path;
}

function unit({ settings, ...service }) {
  const files = Object.entries(settings).map(([name, file]) => `Environment=TOCSIN_${name}=/etc/tocsin/${file}`);
  const environment = [...files, `Environment=TOCSIN_STORAGE_PATH=/var/lib/${service.name}`].join('\n');
  return template('tocsin.service', { ...service, environment });
}

/** Reads a file from `packaging/debian/` and replaces its `@name@` placeholders with `values`. */
function template(file, values = {}) {
  const text = readFileSync(`${root}packaging/debian/${file}`, 'utf8');
  return text.replace(/@(\w+)@/g, (_, name) => values[name]);
}
