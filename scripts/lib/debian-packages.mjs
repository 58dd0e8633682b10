// Downloads Debian's packages and unpacks them into the cache. This needs no root and changes nothing outside the
// cache.
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { run } from './process.mjs';
import { CACHE, quote, UNPACKED, writeWrapper } from './program-cache.mjs';
import { showProgress } from './progress.mjs';

/** Debian's Alertmanager and amtool read their default templates from this directory, and have no flag to change it. */
const ALERTMANAGER_FILES = '/usr/share/prometheus/alertmanager';

/**
 * Downloads the programs one by one, so that a package that this distribution lacks does not hold back the others.
 * Prints apt's errors instead of throwing them.
 *
 * @param {import('./programs.mjs').Program[]} programs
 */
export async function downloadDebianPackages(programs) {
  const apt = new PrivateApt();
  const errors = new Set();
  let step = "Reading Debian's package lists";
  const done = showProgress(() => `${step}, ${apt.countMegabytes()} MB so far`);
  const update = await apt.get('update');
  // Continue if a source fails, because the packages may come from another one.
  const updateErrors = update.output.split('\n').filter((line) => /^[EW]: /.test(line));

  const downloaded = [];
  for (const [index, program] of programs.entries()) {
    step = `Downloading ${program.name} for the tests (${index + 1} of ${programs.length})`;
    const error = await apt.unpack(program.packages);
    if (error === null) {
      addCommands(program.commands);
      downloaded.push(program.name);
    } else {
      for (const line of [...updateErrors, error]) errors.add(line);
    }
  }
  const names = downloaded.length > 0 ? downloaded.join(', ') : 'nothing';
  done(`Downloaded ${names}: ${apt.countMegabytes()} MB`);
  apt.remove();
  for (const error of errors) console.log(error);
}

/** Runs apt with the machine's sources, keys, and proxy, but with private package lists and downloads. */
class PrivateApt {
  #directory;
  #unpackedFiles = new Set();

  constructor() {
    mkdirSync(UNPACKED, { recursive: true });
    const directory = mkdtempSync(`${CACHE}apt-`);
    this.#directory = directory;
    process.on('exit', () => this.remove());
    for (const name of ['lists', 'archives']) mkdirSync(`${directory}/${name}/partial`, { recursive: true });
    const settings = [
      `Dir::State::Lists "${directory}/lists";`,
      `Dir::Cache "${directory}";`,
      `Dir::Cache::Archives "${directory}/archives";`,
      'Dir::Cache::pkgcache "pkgcache.bin";',
      `Dir::Log "${directory}";`,
      'Debug::NoLocking "true";',
      'Acquire::Languages "none";',
      // The machine's hooks would change the system, and its other indexes, such as icons, are large.
      '#clear APT::Update;',
      '#clear Acquire::IndexTargets::deb::DEP-11;',
      '#clear Acquire::IndexTargets::deb::Contents-deb;',
    ];
    writeFileSync(`${directory}/apt.conf`, `${settings.join('\n')}\n`);
  }

  get(...args) {
    return run('apt-get', ['--config-file', `${this.#directory}/apt.conf`, '-qq', ...args]);
  }

  /**
   * Downloads and unpacks packages with the dependencies that the system lacks. Returns the error text, or null on
   * success.
   */
  async unpack(packages) {
    const download = await this.get(
      'install',
      '--download-only',
      '--reinstall',
      '--no-install-recommends',
      ...packages,
    );
    if (download.code !== 0) return download.output.trimEnd();

    const archives = `${this.#directory}/archives`;
    // A C library only works with the dynamic loader of its own version, which is the system's.
    const files = readdirSync(archives).filter((name) => name.endsWith('.deb') && !name.startsWith('libc6_'));
    for (const file of files.filter((name) => !this.#unpackedFiles.has(name))) {
      const { code, output } = await run('dpkg-deb', ['--extract', `${archives}/${file}`, UNPACKED]);
      if (code !== 0) return output.trimEnd();
      this.#unpackedFiles.add(file);
    }
    return null;
  }

  /** Returns the size of the packages that have arrived, including partial downloads. */
  countMegabytes() {
    const files = globSync('archives/**/*.deb', { cwd: this.#directory });
    // A file can vanish between the glob and the stat, because apt moves it when its download finishes.
    const sizes = files.map((file) => statSync(`${this.#directory}/${file}`, { throwIfNoEntry: false })?.size ?? 0);
    return Math.round(sizes.reduce((sum, size) => sum + size, 0) / 1e6);
  }

  remove() {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** Makes unpacked programs run from the cache, with the libraries and data files that came with them. */
function addCommands(commands) {
  const libraries = globSync('{usr/,}lib/*-linux-*{,/pulseaudio}', { cwd: UNPACKED }).map(
    (path) => `${UNPACKED}/${path}`,
  );
  for (const command of commands) {
    let program = `${UNPACKED}/usr/${command === 'nginx' ? 'sbin' : 'bin'}/${command}`;
    const setup = libraries.length > 0 ? [`export LD_LIBRARY_PATH=${quote(libraries.join(':'))}`] : [];
    if (command === 'chromium-headless-shell') {
      // Use the binary directly, because the file in usr/bin is a script that contains an absolute path.
      program = `${UNPACKED}/usr/lib/chromium/${command}`;
      setup.push(`export FONTCONFIG_FILE=${quote(writeFontConfig())}`);
    }
    if (!existsSync(program)) continue;
    if (command === 'openssl') setup.push(`export OPENSSL_CONF=${quote(`${UNPACKED}/etc/ssl/openssl.cnf`)}`);
    if (command === 'prometheus-alertmanager' || command === 'amtool') {
      redirectAlertmanagerFiles(program);
      setup.push(`exec 9<${quote(UNPACKED + ALERTMANAGER_FILES)}`);
    }
    writeWrapper(command, program, setup);
  }
}

/** Patches the binary to read its templates from the directory at file descriptor 9. The path must keep its length. */
function redirectAlertmanagerFiles(program) {
  const bytes = readFileSync(program);
  const replacement = '/proc/self/fd/9'.padEnd(ALERTMANAGER_FILES.length, '/');
  for (let at = bytes.indexOf(ALERTMANAGER_FILES); at >= 0; at = bytes.indexOf(ALERTMANAGER_FILES, at)) {
    bytes.write(replacement, at);
  }
  writeFileSync(program, bytes);
}

/** Writes a configuration with only the downloaded fonts, and returns its path. Chromium crashes without any font. */
function writeFontConfig() {
  const families = {
    'system-ui': 'DejaVu Sans',
    'sans-serif': 'DejaVu Sans',
    serif: 'DejaVu Serif',
    monospace: 'DejaVu Sans Mono',
  };
  const aliases = Object.entries(families).map(
    ([generic, font]) => `<alias><family>${generic}</family><prefer><family>${font}</family></prefer></alias>`,
  );
  const lines = [
    '<fontconfig>',
    '<dir prefix="relative">unpacked/usr/share/fonts</dir>',
    `<cachedir>${CACHE.replaceAll('&', '&amp;')}fontconfig</cachedir>`,
    ...aliases,
    '</fontconfig>',
  ];
  const path = `${CACHE}fonts.conf`;
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}
