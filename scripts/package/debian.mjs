import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { commitTime } from '../lib/revision.mjs';
import { root } from '../lib/process.mjs';
import { manifest } from './application.mjs';

/** Debian's names of the architectures. */
const DEBIAN_ARCHITECTURES = { x64: 'amd64', arm64: 'arm64' };

/** Each has the state folder of its name. `tocsin` cannot run beside the others on the same ports: each stops the other. */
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

/** Packs the application into `tocsin_VERSION_ARCHITECTURE.deb`. `program`: a `tocsin` that runs on this machine. */
export async function buildDebianPackage(application, architecture, output, program) {
  const folder = `${dirname(application)}/debian-${architecture}`;
  const write = (path, text, mode = 0o644) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode });
  };
  const copy = (path, source) => write(path, readFileSync(`${root}${source}`));

  cpSync(application, `${folder}/usr/lib/tocsin`, { recursive: true, verbatimSymlinks: true });
  mkdirSync(`${folder}/usr/bin`);
  symlinkSync('../lib/tocsin/bin/tocsin', `${folder}/usr/bin/tocsin`);
  write('usr/share/man/man1/tocsin.1', execFileSync(program, ['--help-man']));
  execFileSync('gzip', ['-9n', `${folder}/usr/share/man/man1/tocsin.1`]);
  write('usr/share/bash-completion/completions/tocsin', execFileSync(program, ['--completion-script-bash']));
  copy('usr/share/doc/tocsin/copyright', 'LICENSE');
  copy('usr/share/doc/tocsin/NOTICE', 'NOTICE');
  for (const service of SERVICES) {
    write(`lib/systemd/system/${service.name}.service`, unit(service));
    copy(`etc/default/${service.name}`, `packaging/debian/default/${service.name}`);
  }
  symlinkSync('../../../lib/tocsin/examples', `${folder}/usr/share/doc/tocsin/examples`);
  for (const name of readdirSync(`${root}packaging/debian/etc`))
    copy(`etc/tocsin/${name}`, `packaging/debian/etc/${name}`);
  write('etc/tocsin/rules.yml', readFileSync(`${application}/examples/monitoring/rules.yml`));
  const settings = ['etc/default', 'etc/tocsin'].flatMap((path) =>
    readdirSync(`${folder}/${path}`).map((name) => `${path}/${name}`),
  );
  // dpkg keeps the user's changes to these files.
  write('DEBIAN/conffiles', settings.map((path) => `/${path}\n`).join(''));

  for (const script of ['postinst', 'prerm', 'postrm']) write(`DEBIAN/${script}`, template(script), 0o755);
  const [size = ''] = execFileSync('du', ['-sk', folder], { encoding: 'utf8' }).split('\t');
  // A version such as 1.0.0-rc.1 comes before 1.0.0.
  const version = manifest.version.replace('-', '~');
  write('DEBIAN/control', template('control', { version, size, architecture: DEBIAN_ARCHITECTURES[architecture] }));

  // Without the `~`, which GitHub would replace in the name of a download.
  const path = `${output}/tocsin_${manifest.version}_${DEBIAN_ARCHITECTURES[architecture]}.deb`;
  const env = { ...process.env, SOURCE_DATE_EPOCH: commitTime() };
  execFileSync('dpkg-deb', ['--root-owner-group', '-Zgzip', '--build', folder, path], { env, stdio: 'pipe' });
  rmSync(folder, { recursive: true });
  return path;
}

function unit({ settings, ...service }) {
  const files = Object.entries(settings).map(([name, file]) => `Environment=TOCSIN_${name}=/etc/tocsin/${file}`);
  const environment = [...files, `Environment=TOCSIN_STORAGE_PATH=/var/lib/${service.name}`].join('\n');
  return template('tocsin.service', { ...service, environment });
}

/** A file of `packaging/debian/`, with its `@name@` replaced. */
function template(file, values = {}) {
  const text = readFileSync(`${root}packaging/debian/${file}`, 'utf8');
  return text.replace(/@(\w+)@/g, (_, name) => values[name]);
}
