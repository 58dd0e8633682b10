import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { listFlags } from './command-line/command';
import { parseFlags } from './command-line/parse-flags';
import { readNotifierOptions } from './options/notifier-options';
import { COMMANDS } from './run';
import { STOP_LIMIT_MS } from './servers/serve';
import { parseCommandLine } from './testing/parse-command-line';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const read = (path: string) => readFileSync(root + path, 'utf8');
const yaml = (path: string): unknown => parse(read(path), { merge: true });
const { version } = JSON.parse(read('package.json')) as { version: string };

interface Service {
  image: string;
  build?: string;
  pull_policy?: string;
  init?: boolean;
  stop_grace_period?: string;
  mem_limit?: string;
  command: string[];
  environment?: Record<string, string>;
  volumes?: string[];
  ports?: string[];
  depends_on?: Record<string, unknown>;
  healthcheck?: unknown;
}

const { services, volumes } = yaml('docker-compose.yml') as { services: Record<string, Service>; volumes: object };
const entries = Object.entries(services);
const tocsinServices = entries.filter(([, { image }]) => image === 'tocsin');

describe('docker-compose.yml', () => {
  it('runs two of each application beside a Redis, a Prometheus, and two receivers', () => {
    const commands = tocsinServices.map(([, { command }]) => command[0]).sort();
    expect(commands).toEqual(['evaluator', 'evaluator', 'notifier', 'notifier', 'webhook-printer']);
    expect(Object.keys(services)).toEqual(expect.arrayContaining(['redis', 'prometheus', 'mailpit']));
  });

  it.each(tocsinServices)('gives %s a valid command line', (_, { command, environment = {} }) => {
    const [name, ...argv] = command;
    const flags = COMMANDS.filter((one) => one.name === name).flatMap(listFlags);
    expect(parseFlags(flags, argv, environment)).toMatchObject({ ok: true, args: [] });
  });

  it('builds the image once, and looks for it nowhere else', () => {
    const policies = tocsinServices.map(([, { build = 'no build', pull_policy }]) => `${build} ${pull_policy}`);
    expect(policies.sort()).toEqual(['. build', ...Array.from({ length: 4 }, () => 'no build never')]);
  });

  it.each(tocsinServices)('does not run %s as process 1, which the watchdog could not kill', (_, { init }) => {
    expect(init).toBe(true);
  });

  it.each(tocsinServices)('gives %s more time to stop than it needs', (_, { stop_grace_period = '10s' }) => {
    expect(parseInt(stop_grace_period) * 1_000).toBeGreaterThan(STOP_LIMIT_MS);
  });

  it.each(entries)('mounts only directories into %s, so that a reload sees a replaced file', (_, service) => {
    for (const volume of service.volumes ?? []) {
      const [source = ''] = volume.split(':');
      expect(source.startsWith('./') ? statSync(root + source).isDirectory() : source in volumes, source).toBe(true);
    }
  });

  it.each(entries)('mounts all files that %s reads', (_, { command = [], volumes: mounts = [] }) => {
    for (const [, path = ''] of command.join(' ').matchAll(/\.file=(\S+)/g)) {
      const [source] = mounts.map((mount) => mount.split(':')).find(([, target]) => target === dirname(path)) ?? [];
      expect(readdirSync(`${root}${source}`)).toContain(basename(path));
    }
  });

  it('waits only for existing services', () => {
    for (const [, { depends_on = {} }] of entries)
      expect(Object.keys(services)).toEqual(expect.arrayContaining(Object.keys(depends_on)));
  });

  it('gives each notifier all evaluators, so that one can be stopped', () => {
    for (const name of ['notifier-1', 'notifier-2']) {
      const { flags } = parseCommandLine('notifier', services[name]!.command.slice(1));
      const { evaluator } = readNotifierOptions(flags, { out: () => {}, err: () => {} });
      expect(evaluator()).toEqual(['http://evaluator-1:8880', 'http://evaluator-2:8880']);
    }
  });

  it.each(tocsinServices.filter(([, { ports }]) => ports))(
    'makes links of %s lead to its published port',
    (_, service) => {
      const [name, ...argv] = service.command;
      const parsed = parseFlags(
        COMMANDS.filter((one) => one.name === name).flatMap(listFlags),
        argv,
        service.environment ?? {},
      );
      const [, port] = service.ports![0]!.split(':');
      expect(parsed.ok && parsed.flags.text('web.external-url')).toBe(`http://localhost:${port}`);
    },
  );

  it.each(entries)('limits the memory of %s', (_, { mem_limit }) => expect(mem_limit).toMatch(/^\d+g$/));

  it('publishes each port once, and only on 127.0.0.1', () => {
    const ports = entries.flatMap(([, service]) => service.ports ?? []).map((port) => port.split(':'));
    expect(new Set(ports.map(([address]) => address))).toEqual(new Set(['127.0.0.1']));
    expect(new Set(ports.map(([, port]) => port)).size).toBe(ports.length);
  });

  it('lets Redis store its data and evict no keys', () => {
    const command = 'redis-server --appendonly yes --maxmemory 1gb --maxmemory-policy noeviction';
    expect(services['redis']?.command.join(' ')).toBe(command);
    expect(services['redis']?.volumes).toContain('redis:/data');
  });

  it('checks the health of every service at its port', () => {
    const listens: Record<string, string> = { notifier: '9093', evaluator: '8880', 'webhook-printer': '5001' };
    const byDefault = /HEALTH_URL=(\S+)/.exec(read('Dockerfile'))?.[1] ?? '';
    for (const [name, { command, environment = {} }] of tocsinServices) {
      expect(environment['HEALTH_URL'] ?? byDefault, name).toContain(`:${listens[command[0] ?? '']}/-/healthy`);
    }
    for (const [name, { image, healthcheck }] of entries)
      if (image !== 'tocsin') expect(healthcheck, name).toBeDefined();
  });

  it('uses only existing services and ports in its files', () => {
    const texts = ['examples/cluster/alertmanager.yml', 'examples/cluster/prometheus.yml', 'docker-compose.yml'].map(
      read,
    );
    const ports: Record<string, string> = {
      notifier: '9093',
      evaluator: '8880',
      prometheus: '9090',
      redis: '6379',
      webhook: '5001',
      mailpit: '1025',
    };
    const targets = [...texts.join('\n').matchAll(/\b([a-z]+(?:-\d)?):(\d{4})\b/g)];
    expect(targets.length).toBeGreaterThan(6);
    for (const [target, host = '', port] of targets) {
      if (/^\d+$/.test(host) || host === 'localhost') continue;
      expect(Object.keys(services), target).toContain(host);
      expect(port, target).toBe(ports[host.replace(/-\d$/, '')]);
    }
  });
});

describe('examples/cluster/prometheus.yml', () => {
  const { scrape_configs } = yaml('examples/cluster/prometheus.yml') as { scrape_configs: { job_name: string }[] };

  it('has the jobs of the alerts in examples/monitoring/rules.yml', () => {
    const selectors = [...read('examples/monitoring/rules.yml').matchAll(/\bjob=~?"([^"]+)"/g)].map(
      ([, pattern = '']) => new RegExp(`^(?:${pattern})$`),
    );
    expect(selectors).not.toEqual([]);
    for (const { job_name } of scrape_configs) {
      expect(selectors.filter((selector) => !selector.test(job_name))).toEqual([]);
    }
  });
});

describe('the release', () => {
  interface Job {
    strategy?: { matrix: { include: { arch: string; packages: string }[] } };
    needs?: string | string[];
    environment?: unknown;
    permissions?: Record<string, string>;
    steps: { name?: string; id?: string; run?: string; env?: Record<string, string> }[];
  }
  const { jobs } = yaml('.github/workflows/release.yml') as {
    jobs: Record<'build' | 'publish' | 'deploy-website', Job>;
  };

  /** What a step prints or writes to its output. `docker` only prints its arguments, and `helm` a digest. */
  const run = (job: Job, name: string, temporary = ''): string => {
    const script = job.steps.find((step) => step.name === name)?.run ?? 'false';
    const env = {
      ...process.env,
      IMAGE: 'registry.example/Owner/Tocsin',
      CHANNEL: 'latest',
      RUNNER_TEMP: temporary,
      GITHUB_REF_NAME: `v${version}`,
      GITHUB_OUTPUT: '/dev/stdout',
    };
    // Through `cat`, because a socket cannot be opened as `/dev/stdout`.
    const text = `docker() { echo "$@"; }\nhelm() { echo 'Digest: sha256:0'; }\n{ ${script}\n} | cat`;
    return execFileSync('bash', ['-euo', 'pipefail', '-c', text], {
      env,
      cwd: root,
      stdio: 'pipe',
      encoding: 'utf8',
    }).trim();
  };

  it('publishes the image with the tag that the Helm chart pulls', () => {
    const image = `registry.example/owner/tocsin:${version}`;
    const commands = run(jobs.publish, 'Push and combine the images').split('\n');
    expect(commands).toEqual([
      ...['x64', 'arm64'].flatMap((arch) => [
        `load --input images/${arch}.tar`,
        `tag tocsin ${image}-${arch}`,
        `push ${image}-${arch}`,
      ]),
      `buildx imagetools create --tag ${image} --tag registry.example/owner/tocsin:latest ${image}-x64 ${image}-arm64`,
    ]);
  });

  it('starts the image before it is pushed and signed, and publishes the website last', () => {
    expect(JSON.stringify(jobs.build.steps)).toMatch(/"load":true.*scripts\/try-compose\.sh.*docker save/);
    expect(JSON.stringify(jobs.build.steps)).not.toContain('"push"');
    expect(jobs.publish.needs).toBe('build');
    expect(jobs['deploy-website'].needs).toContain('publish');
  });

  it('may write only in an environment, and needs no stored secret', () => {
    const writers = Object.values(jobs).filter(({ permissions = {} }) => Object.values(permissions).includes('write'));
    expect(writers.map(({ environment }) => environment)).toMatchObject(['release', { name: 'github-pages' }]);
    expect(JSON.stringify(jobs)).not.toContain('secrets.');
  });

  it('publishes a chart that names the published image', () => {
    const temporary = mkdtempSync(join(tmpdir(), 'tocsin-release-'));
    onTestFinished(() => rmSync(temporary, { recursive: true }));
    expect(run(jobs.publish, 'Publish the chart', temporary)).toBe(
      'reference=registry.example/owner/charts/tocsin@sha256:0',
    );
    const values: unknown = parse(readFileSync(join(temporary, 'chart/values.yaml'), 'utf8'));
    expect(values).toMatchObject({ image: { repository: 'registry.example/owner/tocsin' } });
  });

  it('signs image and packages before it publishes the release', () => {
    const steps = jobs.publish.steps.map((step) => JSON.stringify(step)).join('\n');
    expect(steps).toMatch(
      /cosign sign [^]*sha256sum[^]*sign-blob[^]*subject-digest[^]*subject-checksums[^]*gh release create/,
    );
  });

  it('uploads each package once', () => {
    const built = (arch: string, debianArch: string) => [
      `packages/tocsin-${version}.tgz`,
      `packages/tocsin_${version}_${debianArch}.deb`,
      `packages/tocsin-${version}-linux-${arch}.tar.gz`,
    ];
    const files: Record<string, string[]> = { x64: built('x64', 'amd64'), arm64: built('arm64', 'arm64') };
    const uploaded = jobs.build.strategy?.matrix.include.flatMap(({ arch, packages }) => {
      const pattern = new RegExp(`^${packages.replaceAll('*', '.*')}$`);
      return (files[arch] ?? []).filter((file) => pattern.test(file));
    });
    expect(uploaded?.sort()).toEqual([...new Set(Object.values(files).flat())].sort());
  });
});

describe('the quick start', () => {
  it('notifies no one of the alerts that fire by themselves', () => {
    const { route, receivers } = yaml('examples/quickstart/alertmanager.yml') as {
      route: { routes: object[] };
      receivers: object[];
    };
    expect(route.routes[0]).toEqual({ matchers: ['alertname = Watchdog'], receiver: 'nobody' });
    expect(receivers).toContainEqual({ name: 'nobody' });
  });
});

describe('the Debian package', () => {
  it('notifies no one of Watchdog', () => {
    const { route, receivers } = yaml('packaging/debian/etc/alertmanager.yml') as {
      route: object;
      receivers: object[];
    };
    expect(route).toMatchObject({ routes: [{ matchers: ['alertname = Watchdog'], receiver: 'nobody' }] });
    expect(receivers).toContainEqual({ name: 'nobody' });
  });
});

describe('the files for Kubernetes', () => {
  it('have the version of Tocsin', () => {
    expect(yaml('deploy/helm/tocsin/Chart.yaml')).toMatchObject({ version, appVersion: version });
    expect(yaml('deploy/alertmanager-chart/values.yaml')).toMatchObject({ image: { tag: version } });
    expect(yaml('deploy/kube-prometheus-stack/operator-values.yaml')).toMatchObject({
      alertmanager: { alertmanagerSpec: { image: { tag: version } } },
    });
  });

  it('leave the volumes of the chart alertmanager as they are, because Kubernetes rejects to change them', () => {
    expect(yaml('deploy/alertmanager-chart/values.yaml')).not.toHaveProperty('persistence');
  });

  it('can rely on the flags with which prometheus-operator starts an Alertmanager', () => {
    const always = `--config.file=/etc/alertmanager/config_out/alertmanager.env.yaml --storage.path=/alertmanager
      --data.retention=120h --web.listen-address=:9093 --web.external-url=http://a:9093 --web.route-prefix=/
      --dispatch.start-delay=0s --cluster.label=monitoring/main --cluster.peer-name=alertmanager-main-0
      --cluster.peer=alertmanager-main-0.alertmanager-operated:9094 --cluster.reconnect-timeout=5m
      --web.config.file=/etc/alertmanager/web_config/web-config.yaml`;
    const others = `--web.get-concurrency=5 --web.timeout=30 --silences.max-silences=5 --silences.max-per-silence-bytes=5
      --log.level=debug --log.format=json --enable-feature=classic-mode --cluster.advertise-address=a
      --cluster.gossip-interval=1s --cluster.pushpull-interval=1s --cluster.peer-timeout=1s --cluster.tls-config=a`;
    const options = (...argv: string[]) =>
      readNotifierOptions(parseCommandLine('notifier', argv).flags, { out: () => {}, err: () => {} });
    const argv = `${always} ${others}`.split(/\s+/);
    expect(options(...argv, '--cluster.listen-address=').configFile).toContain('alertmanager.env.yaml');
    // Several replicas.
    const listen = '--cluster.listen-address=[10.0.0.1]:9094';
    expect(() => options(...argv, listen)).toThrow('Set REDIS_URL');
    expect(options(...argv, listen, '--redis.url=redis://a')).toBeDefined();
  });
});

describe('the workflows and the Dockerfile', () => {
  const workflows = readdirSync(`${root}.github/workflows`).map((name) => read(`.github/workflows/${name}`));
  const text = [...workflows, read('Dockerfile')].join('\n');

  it.each([
    ['action to a commit', /(?<=uses: ).*/g, /@[\da-f]{40} # v[\d.]+$/],
    ['image to a digest', /(?<=^FROM |^ +(?:container|image): )\S+/gm, /@sha256:[\da-f]{64}$/],
  ])('pin every %s', (_, reference, pinned) => {
    const references = text.match(reference) ?? [];
    expect(references.length).toBeGreaterThan(2);
    expect(references.filter((one) => !pinned.test(one))).toEqual([]);
  });
});

describe('Dockerfile', () => {
  const copied = [...read('Dockerfile').matchAll(/^COPY (?!--from)(.+) \S+$/gm)].flatMap(([, paths = '']) =>
    paths.split(' '),
  );

  it('copies only existing files', () => {
    for (const path of copied) expect(existsSync(root + path), path).toBe(true);
  });

  it('copies the manifest of every workspace before it installs', () => {
    const workspaces = ['apps', 'libs'].flatMap((folder) =>
      readdirSync(root + folder).map((name) => `${folder}/${name}/package.json`),
    );
    expect(copied).toEqual(expect.arrayContaining(workspaces));
  });

  it('finds what it copies in the build context', () => {
    const included = read('.dockerignore')
      .split('\n')
      .filter((line) => line.startsWith('!'))
      .map((line) => line.slice(1));
    for (const path of copied)
      expect(
        included.some((name) => path === name || path.startsWith(`${name}/`)),
        path,
      ).toBe(true);
  });

  it.each([
    [200, 'healthy'],
    [401, 'healthy'],
    [503, 'not healthy'],
  ])('takes a server that returns %i for %s', async (status, health) => {
    const server = createServer((_, response) => void response.writeHead(status).end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const [, script = ''] = /"-e", (".*")\]$/m.exec(read('Dockerfile')) ?? [];
    const { port } = server.address() as AddressInfo;
    const env = { ...process.env, HEALTH_URL: `http://127.0.0.1:${port}/-/healthy` };
    const checking = execFile(process.execPath, ['-e', JSON.parse(script) as string], { env });
    const [code] = (await once(checking, 'exit')) as [number];
    server.close();
    expect(code).toBe(health === 'healthy' ? 0 : 1);
  });

  it('does not run as root', () => expect(read('Dockerfile')).toMatch(/^USER [1-9]\d*:/m));
});
