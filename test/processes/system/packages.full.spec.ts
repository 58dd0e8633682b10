import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { buildRootScript, listCommands } from '../../support/documentation/root-script';
import { EmptySystem, PACKAGES, whyNoEmptySystem } from '../../support/empty-system';
import { TempDirectory } from '../../support/temp-directory';

const missing = whyNoEmptySystem();
const isLeftOut = missing !== '' && !process.env['CI'];
const MINUTES = 60_000;
const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** Runs the quick start in the current directory, posts an alert and prints the output until it was notified. */
const quickStart = (tocsin: string) => `
${tocsin} > output 2>&1 &
wait_for() { until grep -q "$1" output; do kill -0 $! || { cat output; exit 1; }; sleep 0.2; done; }
wait_for 'Post a first alert'
${tocsin} alert add HelloTocsin
wait_for '^  HelloTocsin'
kill $!
wait $!
cat output
`;

/** TOCSIN_TEST_KEEP_PACKAGES=1 tests those that are there, such as the ones to be published. */
function buildPackages(): void {
  const env = { ...process.env, TOCSIN_DOCS_URL: 'https://docs.example/tocsin/' };
  execFileSync(process.execPath, ['scripts/package.mjs', `--arch=${process.arch}`], {
    cwd: ROOT,
    env,
    stdio: 'inherit',
  });
}

describe.skipIf(isLeftOut)(`on a Debian without Node.js${missing && ` (needs ${missing})`}`, () => {
  let system: EmptySystem;

  beforeAll(() => {
    if (!process.env['TOCSIN_TEST_KEEP_PACKAGES']) buildPackages();
    system = EmptySystem.create();
  }, 15 * MINUTES);
  afterAll(() => system?.stop());

  it('the archive runs the quick start', async () => {
    const output = await system.run(`
      tar -xf /packages/tocsin-*-linux-*.tar.gz
      cd tocsin-*
      ./tocsin --version
      ./tocsin test routes examples/testing/routes_test.yml
      grep --max-count=1 documentation: examples/monitoring/rules.yml
      ${quickStart('./tocsin')}`);
    expect(output).toContain('[FIRING]  to console');
    expect(output).toContain('  ./tocsin alert add HelloTocsin');
    expect(output).toMatch(/documentation: https:\/\/\S+\w\/docs\/running\.html/);
  });

  it("the archive notifies receivers whose certificate authority is among the machine's", async () => {
    const authority = new TestAuthority();
    try {
      authority.issue('server', 'DNS:localhost');
      const receiver = `const { readFileSync } = require('node:fs');
      require('node:https').createServer(
        { cert: readFileSync('/mnt/server.pem'), key: readFileSync('/mnt/server.key') },
        (request, response) => response.end(() => { console.log('received a notification'); process.exit(); }),
      ).listen(8443)`;
      const config =
        'route: {receiver: a, group_wait: 0s}\nreceivers: [{name: a, webhook_configs: [{url: "https://localhost:8443"}]}]\n';
      writeFileSync(authority.file('receiver.cjs'), receiver);
      writeFileSync(authority.file('alertmanager.yml'), config);
      const output = await system.run(
        `
        mkdir -p /etc/ssl/certs
        cp /mnt/ca.pem /etc/ssl/certs/company.crt
        tar -xf /packages/tocsin-*-linux-*.tar.gz
        cd tocsin-*
        bin/node /mnt/receiver.cjs &
        receiver=$!
        ./tocsin notifier --config.file=/mnt/alertmanager.yml &
        until ./tocsin alert add DiskFull 2> /dev/null; do sleep 0.2; done
        timeout 60 tail --pid=$receiver -f /dev/null`,
        authority.folder,
      );
      expect(output).toContain('received a notification');
    } finally {
      authority.remove();
    }
  });

  it('the archive has the native code that remote write needs', async () => {
    const directory = new TempDirectory();
    try {
      // A request without series, compressed with Snappy, is one zero.
      directory.write(
        'write.mjs',
        `const request = { method: 'POST', headers: { 'content-encoding': 'snappy' }, body: new Uint8Array(1) };
        console.log('remote write:', (await fetch('http://127.0.0.1:8880/api/v1/write', request)).status);`,
      );
      const output = await system.run(
        `
        tar -xf /packages/tocsin-*-linux-*.tar.gz
        cd tocsin-*
        ./tocsin standalone --config.file=examples/quickstart/alertmanager.yml &
        until ./tocsin rules list --evaluator.url=http://127.0.0.1:8880 > /dev/null 2>&1; do kill -0 $!; sleep 0.2; done
        bin/node /mnt/write.mjs`,
        directory.path,
      );
      expect(output).toContain('remote write: 204');
    } finally {
      await directory.stop();
    }
  });

  it('all packages have the examples of the checkout, with the same names', async () => {
    const output = await system.run(`
      tar -xf /packages/tocsin-*-linux-*.tar.gz
      tar -xf /packages/tocsin-*.tgz
      dpkg -i /packages/tocsin_*.deb > /dev/null
      diff -r /tocsin-*/examples /package/examples
      diff -r /tocsin-*/examples /usr/share/doc/tocsin/examples
      cd /package
      find examples -type f`);
    const inCheckout = execFileSync('git', ['-c', 'safe.directory=*', 'ls-files', 'examples'], { cwd: ROOT });
    expect(output.split('\n')).toEqual(expect.arrayContaining(inCheckout.toString().trim().split('\n')));
  });

  it('the Debian package runs the quick start', async () => {
    const output = await system.run(`
      dpkg -i /packages/tocsin_*.deb
      cd /tmp
      ${quickStart('tocsin')}`);
    // This system has no ca-certificates.
    expect(output).not.toMatch(/openssl/i);
    expect(output).toContain('[FIRING]  to console');
  });

  it('the services of the Debian package survive reload, crash, upgrade and removal, and purging removes all files', async () => {
    const output = await system.boot(`
      send() { until tocsin alert add "$1" 2> /dev/null; do sleep 0.2; done; }
      dpkg-deb --raw-extract /packages/tocsin_*.deb old
      sed -i 's/^Version: .*/Version: 0.0.1/' old/DEBIAN/control
      dpkg-deb -Znone --build old old.deb
      dpkg -i old.deb
      systemctl enable --now tocsin
      send First
      echo '# mine' >> /etc/tocsin/alertmanager.yml
      systemctl reload tocsin
      until [ $(journalctl --unit=tocsin | grep -c 'loading of configuration file') = 2 ]; do sleep 0.2; done
      systemctl kill --signal=KILL --kill-who=main tocsin
      send Second
      systemctl show --property=NRestarts tocsin
      dpkg -i /packages/tocsin_*.deb
      systemctl reload tocsin
      send Third
      tail -n 1 /etc/tocsin/alertmanager.yml
      stat --format='%U:%G %a' /etc/tocsin/alertmanager.yml /var/lib/tocsin /etc/default/tocsin
      sed -i 's/^#TOCSIN_NOTIFIER_URL/TOCSIN_NOTIFIER_URL/' /etc/default/tocsin-evaluator
      systemctl start tocsin-notifier tocsin-evaluator
      send Fourth
      until tocsin rules list --evaluator.url=http://127.0.0.1:8880; do sleep 0.2; done
      journalctl --output=cat --unit='tocsin*'
      systemctl is-active tocsin || true
      dpkg --remove tocsin
      ls /etc/tocsin
      dpkg -i /packages/tocsin_*.deb
      systemctl is-enabled tocsin
      dpkg --purge tocsin
      echo Left: $(find / -mount -name 'tocsin*' -not -path '/old*')`);
    expect(output).toContain('file=/etc/tocsin/alertmanager.yml receivers=2');
    expect(output).toContain('TocsinDown');
    expect(output).not.toContain('Alerts are not sent');
    for (const service of ['tocsin', 'tocsin-notifier', 'tocsin-evaluator'])
      expect(output).toContain(`storagePath=/var/lib/${service}\n`);
    const restored = output.matchAll(/msg="State restored" alerts=(\d+)/g);
    // After the first start, the crash, the upgrade, and of `tocsin-notifier`.
    expect(Array.from(restored, ([, alerts]) => Number(alerts) > 0)).toEqual([false, true, true, false]);
    expect(output).toMatch(/NRestarts=1\n/);
    expect(output).toMatch(/# mine\nroot:tocsin 640\ntocsin:tocsin 750\nroot:root 640\n/);
    expect(output).toMatch(
      /\nalertmanager.yml\nprometheus.yml\nrules.yml\nwatchdog.yml\n[^]*\nenabled\n[^]*\nLeft:\n$/,
    );
  });

  it('the commands of docs/install.md work', async () => {
    const section = (heading: string) => `cd /downloads\n${buildRootScript(listCommands('docs/install.md', heading))}`;
    const checks = listCommands('docs/install.md', 'Verify a download').filter(
      (command) => !/gh |cosign /.test(command),
    );
    const output = await system.boot(`
      # This system has no network, so apt cannot download the recommended ca-certificates.
      echo 'APT::Install-Recommends "false";' > /etc/apt/apt.conf.d/no-recommends
      mkdir /downloads /etc/alertmanager
      echo '{ route: { receiver: a }, receivers: [{ name: a }] }' > /etc/alertmanager/alertmanager.yml
      cp /packages/tocsin* /downloads
      cd /downloads
      sha256sum tocsin* > SHA256SUMS
      ${buildRootScript(checks)}
      ${section('Archive')}
      ${section('Debian package')}
      ${section('Certificate authorities')}
      journalctl --output=cat --unit=tocsin-notifier | grep 'State restored'`);
    expect(output).toContain('.deb: OK');
    expect(output).toMatch(/msg="State restored" alerts=[1-9].*\n$/);
  });

  it('the unit file of docs/first-alert.md starts at boot and restarts after a crash', async () => {
    const commands = listCommands('docs/first-alert.md', '7. Keep it running after a reboot');
    const output = await system.boot(`
      tar -xf /packages/tocsin-*-linux-*.tar.gz
      ln -s /tocsin-*/tocsin /usr/local/bin/
      mkdir /alerts
      cd /alerts
      echo '{ route: { receiver: a }, receivers: [{ name: a }] }' > alertmanager.yml
      touch prometheus.yml
      ${commands.join('\n').replaceAll(/^sudo /gm, '')}
      until tocsin alert add First 2> /dev/null; do sleep 0.2; done
      systemctl kill --signal=KILL --kill-who=main tocsin
      until tocsin alert add Second 2> /dev/null; do sleep 0.2; done
      tocsin alert query
      ls /etc/systemd/system/multi-user.target.wants`);
    expect(output).toMatch(/First[^]*Second[^]*First[^]*tocsin\.service/);
  });

  it("the commands of docs/migrating.md replace Debian's Alertmanager by the service", async () => {
    const output = await system.boot(`
      mkdir -p /etc/prometheus /var/lib/prometheus/alertmanager
      echo '{ route: { receiver: a }, receivers: [{ name: a }] }' > /etc/prometheus/alertmanager.yml
      install --owner=nobody --mode=600 /dev/null /var/lib/prometheus/alertmanager/silences
      printf '[Service]\\nExecStart=sleep 1000\\n' > /etc/systemd/system/prometheus-alertmanager.service
      dpkg -i /packages/tocsin_*.deb
      ${buildRootScript(listCommands('docs/migrating.md').filter((command) => command.startsWith('sudo ')))}
      journalctl --output=cat --unit=tocsin-notifier`);
    expect(output).toMatch(/msg="Imported from Alertmanager".* unreadable=0/);
  });

  it('the npm package runs the quick start', async () => {
    const directory = new TempDirectory();
    try {
      const [install = ''] = listCommands('docs/install.md', 'npm package');
      const env = { ...process.env, npm_config_prefix: directory.path, npm_config_ignore_scripts: 'true' };
      execFileSync('sh', ['-c', install], { cwd: `${PACKAGES}/..`, env });
      const output = await system.run(
        `
        tar -xf /packages/tocsin-*-linux-*.tar.gz
        ln -s /tocsin-*/bin/node /usr/bin/node
        cd /tmp
        ${quickStart('/mnt/bin/tocsin')}`,
        directory.path,
      );
      expect(output).toContain('[FIRING]  to console');
    } finally {
      await directory.stop();
    }
  });
});
