import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { tocsin } from '@tocsin/cli/testing/fake-server';
import { parseCommandLine } from '@tocsin/cli/testing/parse-command-line';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { type Manifest, provideHelm, findTypeErrors, whyNoHelm } from '../../support/helm';
import { TempDirectory } from '../../support/temp-directory';

const CHART = fileURLToPath(new URL('../../../deploy/helm/tocsin', import.meta.url));
const missing = whyNoHelm();
const MINUTES = 60_000;

interface Container {
  readonly image: string;
  readonly args: readonly string[];
  readonly env?: readonly { readonly name: string }[];
  readonly securityContext: object;
  readonly startupProbe: { readonly httpGet: object };
  readonly livenessProbe: { readonly httpGet: object };
  readonly readinessProbe: { readonly httpGet: object };
}

interface Workload extends Manifest {
  readonly spec: {
    readonly serviceName: string;
    readonly replicas: number;
    readonly selector: { readonly matchLabels: Record<string, string> };
    readonly volumeClaimTemplates?: readonly object[];
    readonly template: {
      readonly metadata: { readonly labels: Record<string, string> };
      readonly spec: {
        readonly automountServiceAccountToken: boolean;
        readonly serviceAccountName: string;
        readonly securityContext: object;
        readonly containers: readonly [Container];
        readonly volumes: readonly { readonly name: string }[];
      };
    };
  };
}

const EVALUATOR = `evaluator:
  enabled: true
  rules: { a.yml: { groups: [{ name: a, rules: [{ alert: A, expr: up == 0 }] }] } }
`;

const VALUES = {
  'the defaults': '',
  'an evaluator': EVALUATOR,
  'a cluster with everything': `${EVALUATOR}  replicas: 2
  datasourceUrl: http://prometheus:9090
  prometheusRules: { enabled: true, selector: release=main, namespaceSelector: team=a }
  config: { scrape_configs: [{ job_name: a, static_configs: [{ targets: ['a:80'] }] }] }
  extraVolumes: [{ name: x, emptyDir: {} }]
  extraVolumeMounts: [{ name: x, mountPath: /x }]
redis: { existingSecret: redis }
notifier:
  replicas: 3
  extensions: { receivers: [{ name: default, template_language: handlebars }] }
  onCall:
    people: { alice: { contacts: [{ ntfy: alice-7f3a }] } }
    escalation_policies: { default: { steps: [{ notify: [{ person: alice }] }] } }
  templates: { a.tmpl: '{{ define "a" }}{{ end }}' }
  externalUrl: https://alerts.example.com
  flags: { log.format: json, web.config.file: /x/web.yml }
  probeRequest: { scheme: HTTPS, httpHeaders: [{ name: Authorization, value: Basic eA== }] }
  serviceAccountAnnotations: { eks.amazonaws.com/role-arn: arn }
  env: [{ name: A, value: b }]
  podLabels: { a: b }
  podAnnotations: { a: b }
  nodeSelector: { a: b }
  tolerations: [{ key: a, operator: Exists }]
  affinity: { nodeAffinity: {} }
serviceMonitor: { enabled: true, labels: { release: main }, endpoint: { scheme: https } }
networkPolicy: { enabled: true, from: [{ namespaceSelector: {} }] }
`,
  'rules of some namespaces': `${EVALUATOR}  prometheusRules: { enabled: true, namespaces: [a, b] }\n`,
};

describe.skipIf(missing !== '' && !process.env['CI'])(`the Helm chart${missing && ` (needs ${missing})`}`, () => {
  let program: string;
  const directory = new TempDirectory();

  beforeAll(() => void (program = provideHelm()), 30 * MINUTES);
  afterAll(() => directory.stop());

  function helm(command: readonly string[], values: string): { status: number | null; out: string; err: string } {
    const args = [...command, CHART, '--values', directory.write('values.yaml', values)];
    const { status, stdout: out, stderr: err } = spawnSync(program, args, { encoding: 'utf8' });
    return { status, out, err };
  }

  function render(values: string): Manifest[] {
    const { status, out, err } = helm(['template', 'tocsin', '--namespace', 'monitoring'], values);
    expect(err).toBe('');
    expect(status).toBe(0);
    return parseAllDocuments(out).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
  }

  const find = (manifests: readonly Manifest[], wanted: string, name: string) =>
    manifests.find(({ kind, metadata }) => kind === wanted && metadata.name === name);
  const workloadsIn = (manifests: readonly Manifest[]) =>
    manifests.filter(({ kind }) => kind === 'StatefulSet') as Workload[];

  function workloadOf(values: string, component: string): Workload {
    const workload = find(render(values), 'StatefulSet', `tocsin-${component}`);
    if (workload === undefined) throw new Error(`no ${component}`);
    return workload as Workload;
  }

  const argsOf = (values: string, component: string) =>
    workloadOf(values, component).spec.template.spec.containers[0].args;

  /** Returns the texts of the files in a Secret, by name. */
  function readSecret(manifests: readonly Manifest[], name: string): Record<string, string> {
    const { data } = find(manifests, 'Secret', `${name}-files`) as Manifest & { data: Record<string, string> };
    return Object.fromEntries(
      Object.entries(data).map(([file, text]) => [file, Buffer.from(text, 'base64').toString()]),
    );
  }

  describe.each(Object.entries(VALUES))('with %s', (_, values) => {
    it('passes lint without warnings', () => {
      const { status, out } = helm(['lint', '--strict'], values);
      expect([status, out]).toEqual([0, expect.stringContaining('0 chart(s) failed')]);
      expect(out).not.toMatch(/\[(?:WARNING|ERROR)\]/);
    });

    it('gives valid resources', () => expect(findTypeErrors(render(values))).toBe(''));

    it('gives valid command lines', () => {
      for (const { spec } of workloadsIn(render(values))) {
        const [name = '', ...args] = spec.template.spec.containers[0].args;
        expect(parseCommandLine(name, args).args).toEqual([]);
      }
    });

    it('gives pods that run without root on a read-only file system', () => {
      for (const { spec } of workloadsIn(render(values))) {
        const pod = spec.template.spec;
        expect(pod.securityContext).toMatchObject({ runAsNonRoot: true, runAsUser: 1000 });
        expect(pod.containers[0].securityContext).toEqual({
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { drop: ['ALL'] },
        });
      }
    });

    it('gives selectors that select the pods', () => {
      const manifests = render(values);
      for (const { metadata, spec } of workloadsIn(manifests)) {
        const { labels } = spec.template.metadata;
        expect(labels).toMatchObject(spec.selector.matchLabels);
        const services = [metadata.name, spec.serviceName].map(
          (name) => find(manifests, 'Service', name) as Manifest & { spec: { selector: object; clusterIP?: string } },
        );
        for (const service of services) expect(labels).toMatchObject(service.spec.selector);
        // Only such a service gives pods a name.
        expect(services.map(({ spec }) => spec.clusterIP)).toEqual([undefined, 'None']);
      }
    });

    it('gives configurations and rules that are valid', async () => {
      const file = directory.write(
        'all.json',
        JSON.stringify({ apiVersion: 'v1', kind: 'List', items: render(values) }),
      );
      expect(await tocsin('check', 'config', file)).toMatchObject({ code: 0 });
      // Not all values give rules, and the command fails if it finds none.
      expect(await tocsin('check', 'rules', file, `${CHART}/../../../examples/quickstart/rules.yml`)).toMatchObject({
        code: 0,
      });
    });
  });

  it('is checked for unknown fields of resources', () => {
    const [first] = render('');
    const metadata = { ...first!.metadata, remark: {} };
    expect(findTypeErrors([{ ...first!, metadata }])).toMatch(/remark.* does not exist/);
  });

  it('has several replicas only with a Redis', () => {
    const shape = (values: string) => {
      const manifests = render(values);
      return workloadsIn(manifests).map(({ metadata: { name }, spec }) => ({
        name,
        replicas: spec.replicas,
        hasRedis: spec.template.spec.containers[0].env?.some((one) => one.name === 'REDIS_URL') ?? false,
        hasBudget: manifests.some((one) => one.kind === 'PodDisruptionBudget' && one.metadata.name === name),
      }));
    };
    expect(shape(VALUES['an evaluator'])).toEqual([
      { name: 'tocsin-evaluator', replicas: 1, hasRedis: false, hasBudget: false },
      { name: 'tocsin-notifier', replicas: 1, hasRedis: false, hasBudget: false },
    ]);
    expect(shape(VALUES['a cluster with everything'])).toEqual([
      { name: 'tocsin-evaluator', replicas: 2, hasRedis: true, hasBudget: true },
      { name: 'tocsin-notifier', replicas: 3, hasRedis: true, hasBudget: true },
    ]);
  });

  it.each(['rediss://redis', 'valkey://valkey:6379', 'valkeys+cluster://a,b'])('accepts the Redis URL %s', (url) => {
    const [notifier] = workloadsIn(render(`redis: { url: '${url}' }`));
    expect(notifier?.spec.template.spec.containers[0].env).toContainEqual({ name: 'REDIS_URL', value: url });
  });

  it('changes nothing in an upgrade that Kubernetes rejects', () => {
    const fixed = (values: string) =>
      workloadsIn(render(`${EVALUATOR}${values}`)).map(({ spec: { replicas: _, template: __, ...spec } }) => spec);
    expect(fixed('')).toMatchObject([{ podManagementPolicy: 'Parallel' }, { podManagementPolicy: 'Parallel' }]);
    for (const values of [
      'redis: { url: "redis://a" }\nnotifier: { replicas: 2 }',
      '  datasourceUrl: http://a\n  replicas: 2\nredis: { url: "redis://a" }',
    ]) {
      expect(fixed(values)).toEqual(fixed(''));
    }
  });

  it('keeps the pod templates the same when files are added, changed, or removed', () => {
    const listTemplates = (values: string) => workloadsIn(render(values)).map(({ spec }) => spec.template);
    const withFiles = `${EVALUATOR}  config: { scrape_configs: [] }
notifier: { config: { global: {} }, onCall: { people: {} }, extensions: { routes: [] }, templates: { a.tmpl: a } }`;
    expect(listTemplates(withFiles)).toEqual(listTemplates('evaluator: { enabled: true }'));
  });

  it('passes on a file that is given as text unchanged', () => {
    const text = 'route: { receiver: no }\nreceivers: [{ name: no }] # 0123\n';
    const { status, out } = helm(
      ['template', 'tocsin', `--set-file=notifier.config=${directory.write('a.yml', text)}`],
      '',
    );
    expect([status, out]).toEqual([0, expect.stringContaining(Buffer.from(text).toString('base64'))]);
  });

  it.each([
    ['', 'http://localhost:9093'],
    ['notifier: { externalUrl: https://a.example }', 'https://a.example'],
    ['notifier: { flags: { web.external-url: https://b.example } }', 'https://b.example'],
  ])('gives links an address that a person can open: %j', (values, url) => {
    expect(argsOf(EVALUATOR + values, 'notifier')).toContain(`--web.external-url=${url}`);
    expect(argsOf(EVALUATOR + values, 'evaluator')).toContain(`--notifier.public-url=${url}`);
  });

  it('stores nothing on volumes if they are off', () => {
    const { spec } = workloadOf('notifier: { storage: { enabled: false } }', 'notifier');
    expect(spec.volumeClaimTemplates).toBeUndefined();
    expect(spec.template.spec.volumes).toContainEqual({ name: 'data', emptyDir: {} });
  });

  it('has names that are not too long for the pods of a StatefulSet', () => {
    const { status, out } = helm(['template', 'a'.repeat(53)], EVALUATOR);
    expect(status).toBe(0);
    const names = Array.from(out.matchAll(/^kind: StatefulSet\nmetadata:\n {2}name: (.*)$/gm), ([, name = '']) => name);
    // Kubernetes adds 11 characters for a label.
    expect(names.map(({ length }) => length <= 52)).toEqual([true, true]);
  });

  it('passes flags as they are written, also large numbers, and several times for a list', () => {
    const flags = `notifier:
  flags:
    timeline.max-entries: 1000000
    alerts.per-alertname-limit: 0
    log.silences: false
    web.listen-address: [':9093', ':9094']
    web.route-prefix: /a
`;
    expect(argsOf(flags, 'notifier')).toEqual([
      'notifier',
      '--alerts.per-alertname-limit=0',
      '--config.file=/etc/tocsin/alertmanager.yml',
      '--extensions.file=/etc/tocsin/extensions.yml',
      '--log.silences=false',
      '--oncall.file=/etc/tocsin/oncall.yml',
      '--timeline.max-entries=1000000',
      '--web.external-url=http://localhost:9093',
      '--web.listen-address=:9093',
      '--web.listen-address=:9094',
      '--web.route-prefix=/a',
    ]);
  });

  it('gives notifier and evaluator the address of the other one', () => {
    expect(argsOf(EVALUATOR, 'notifier')).toContain('--evaluator.url=http://tocsin-evaluator:8880');
    expect(argsOf(EVALUATOR, 'evaluator')).toContain('--notifier.url=http://tocsin-notifier:9093');
    const own = argsOf(`${EVALUATOR}  flags: { notifier.url: 'https://a:b@c' }`, 'evaluator');
    expect(own.filter((arg) => arg.startsWith('--notifier.url'))).toEqual(['--notifier.url=https://a:b@c']);
  });

  it('gives the evaluator a way to each notifier beside Redis', () => {
    const args = argsOf(`${EVALUATOR}redis: { url: "redis://a" }\nnotifier: { replicas: 2 }`, 'evaluator');
    expect(args.filter((arg) => arg.startsWith('--notifier.url'))).toEqual([
      '--notifier.url=http://tocsin-notifier-0.tocsin-notifier-headless:9093',
      '--notifier.url=http://tocsin-notifier-1.tocsin-notifier-headless:9093',
    ]);
  });

  it('lets the evaluator scrape what its configuration names, and does not read that as rules', () => {
    const values = VALUES['a cluster with everything'];
    const args = argsOf(values, 'evaluator');
    const files = readSecret(render(values), 'tocsin-evaluator');
    expect(args).toContain('--config.file=/etc/tocsin/prometheus.yaml');
    expect(args).toContain('--rule.file=/etc/tocsin/*.yml');
    expect(Object.keys(files)).toEqual(['a.yml', 'prometheus.yaml']);
    expect(files['prometheus.yaml']).toContain('job_name: a');
  });

  it('can check the health of a notifier with password and TLS', () => {
    const { spec } = workloadOf(VALUES['a cluster with everything'], 'notifier');
    const { startupProbe, livenessProbe, readinessProbe } = spec.template.spec.containers[0];
    const request = { port: 'http', scheme: 'HTTPS', httpHeaders: [{ name: 'Authorization', value: 'Basic eA==' }] };
    expect([startupProbe, livenessProbe, readinessProbe].map(({ httpGet }) => httpGet)).toEqual([
      { path: '/-/healthy', ...request },
      { path: '/-/healthy', ...request },
      { path: '/-/ready', ...request },
    ]);
  });

  it('gives both parts the access file, and a token for each other', () => {
    const values = `${EVALUATOR}access: { enabled: true, existingSecret: keys, config: { anonymous: [viewer] } }`;
    for (const [component, other] of [
      ['notifier', 'evaluator'],
      ['evaluator', 'notifier'],
    ] as const) {
      const flags = ['--access.file=/etc/tocsin/access.yaml', `--${other}.http-config-file=/etc/tocsin/client.yaml`];
      expect(argsOf(values, component)).toEqual(expect.arrayContaining(flags));
      expect(JSON.stringify(workloadOf(values, component))).toContain('"secretName":"keys"');
      expect(readSecret(render(values), `tocsin-${component}`)).toMatchObject({
        'access.yaml': expect.stringContaining('viewer'),
        'client.yaml': expect.stringContaining('/etc/tocsin-access/token'),
      });
    }
  });

  it.each([
    ['access: { config: { anonymous: [viewer] } }', 'unless access.enabled is true'],
    [`${EVALUATOR}access: { enabled: true }`, 'need a token for each other'],
  ])('rejects access values that would leave Tocsin open or lose alerts: %#', (values, error) => {
    expect(helm(['template', 'tocsin'], values).err).toContain(error);
  });

  it('can leave the ids to OpenShift', () => {
    const { spec } = workloadOf('podSecurityContext: { runAsUser: null, runAsGroup: null, fsGroup: null }', 'notifier');
    expect(spec.template.spec.securityContext).toEqual({
      runAsNonRoot: true,
      seccompProfile: { type: 'RuntimeDefault' },
    });
  });

  it('gives each part an account, and the Kubernetes API only to an evaluator that needs it', () => {
    const accounts = (values: string) => {
      const manifests = render(values);
      return workloadsIn(manifests).map(({ spec: { template } }) => {
        const { serviceAccountName: name, automountServiceAccountToken } = template.spec;
        return [name, automountServiceAccountToken, find(manifests, 'ServiceAccount', name)?.metadata.annotations];
      });
    };
    expect(accounts(VALUES['an evaluator'])).toEqual([
      ['tocsin-evaluator', false, undefined],
      ['tocsin-notifier', false, undefined],
    ]);
    expect(accounts(VALUES['a cluster with everything'])).toEqual([
      ['tocsin-evaluator', true, undefined],
      ['tocsin-notifier', false, { 'eks.amazonaws.com/role-arn': 'arn' }],
    ]);
  });

  it('gives the notifier people, escalation policies and settings that only Tocsin has', async () => {
    const manifests = render(VALUES['a cluster with everything']);
    const files = readSecret(manifests, 'tocsin-notifier');
    const { args } = workloadsIn(manifests)[1]!.spec.template.spec.containers[0];
    const path = (name: string) => directory.write(name, files[name] ?? '');
    expect(args).toContain('--oncall.file=/etc/tocsin/oncall.yml');
    expect(args).toContain('--extensions.file=/etc/tocsin/extensions.yml');
    const flags = [`--oncall.file=${path('oncall.yml')}`, `--extensions.file=${path('extensions.yml')}`];
    const { code, out } = await tocsin('check', 'config', ...flags, path('alertmanager.yml'));
    expect([code, out]).toEqual([0, expect.stringContaining('1 people')]);
  });

  it('can run notifier and evaluator in different versions', () => {
    const images = (values: string) =>
      workloadsIn(render(EVALUATOR + values)).map(({ spec }) => spec.template.spec.containers[0].image);
    const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
      version: string;
    };
    expect(images('')).toEqual([`tocsin:${version}`, `tocsin:${version}`]);
    expect(images('image: { repository: r/tocsin, tag: a }')).toEqual(['r/tocsin:a', 'r/tocsin:a']);
    expect(images('image: { tag: a }\nnotifier: { image: { tag: b } }')).toEqual(['tocsin:a', 'tocsin:b']);
  });

  it('gives the evaluator the access that it needs, and no more', () => {
    const access = (values: string) =>
      render(values)
        .filter(({ kind }) => kind.endsWith('Role'))
        .map((role) => {
          const { rules } = role as unknown as { rules: { resources: string[]; verbs: string[] }[] };
          return [role.kind, role.metadata.namespace, ...rules.map(({ resources, verbs }) => [...resources, ...verbs])];
        });
    expect(access(VALUES['an evaluator'])).toEqual([]);
    expect(access(VALUES['a cluster with everything'])).toEqual([
      ['ClusterRole', undefined, ['prometheusrules', 'list', 'watch'], ['namespaces', 'list', 'watch']],
    ]);
    expect(access(VALUES['rules of some namespaces'])).toEqual([
      ['Role', 'a', ['prometheusrules', 'list', 'watch']],
      ['Role', 'b', ['prometheusrules', 'list', 'watch']],
    ]);
  });

  it.each([
    [
      'several notifiers without Redis',
      'notifier: { replicas: 2 }',
      'notifier.replicas: several replicas need redis.url',
    ],
    [
      'people that a Secret of the user would have to contain',
      'notifier: { existingConfigSecret: a, onCall: { people: {} } }',
      'notifier.existingConfigSecret: add the files',
    ],
    [
      'templates that a Secret of the user would have to contain',
      'notifier: { existingConfigSecret: a, templates: { a.tmpl: a } }',
      'notifier.existingConfigSecret: add the files',
    ],
    ['an unknown setting', 'notify: {}', "additional properties 'notify' not allowed"],
    ['a wrong type', 'notifier: { replicas: two }', 'got string, want integer'],
  ])('rejects %s', (_, values, message) => {
    expect(helm(['template', 'tocsin'], values)).toMatchObject({ status: 1, err: expect.stringContaining(message) });
  });
});
