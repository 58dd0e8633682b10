import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { TestAuthority } from '@tocsin/http/testing/certificates';
import { hashSync } from 'bcryptjs';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { whyNoHelm } from '../../support/helm';
import { Kubelet } from '../../support/kubelet';
import { KubernetesApi, whyNoKubernetes } from '../../support/kubernetes';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { WebhookSink } from '../../support/webhook-sink';

const CHART = fileURLToPath(new URL('../../../deploy/helm/tocsin', import.meta.url));
const GUIDE = new URL('../../../docs/kubernetes.md', import.meta.url);
const PATIENT = { timeout: 60_000, interval: 200 };
const missing = whyNoKubernetes() || whyNoHelm();

/** A minimal definition of the resource that prometheus-operator installs. */
const PROMETHEUS_RULE = {
  metadata: { name: 'prometheusrules.monitoring.coreos.com' },
  spec: {
    group: 'monitoring.coreos.com',
    scope: 'Namespaced',
    names: { kind: 'PrometheusRule', plural: 'prometheusrules' },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
      },
    ],
  },
};

interface RulesResponse {
  readonly data: { readonly groups: readonly { readonly name: string }[] };
}

/** Returns a rule file whose group and alert have this name. */
function toRules(name: string, expr = 'vector(1)') {
  return { groups: [{ name, interval: '1s', rules: [{ alert: name, expr }] }] };
}

function toOnCall(person: string, url: string) {
  return {
    people: { carol: { contacts: [{ webhook: url }] } },
    escalation_policies: { default: { steps: [{ notify: [{ person }] }] } },
  };
}

/** Returns the names of the rule groups, without the built-in one. */
function listGroupNames({ data }: RulesResponse): string[] {
  return data.groups
    .map(({ name }) => name)
    .filter((name) => !/tocsin/i.test(name))
    .sort();
}

describe.skipIf(missing !== '' && !process.env['CI'])(
  `the Helm chart on a real API server${missing && ` (needs ${missing})`}`,
  () => {
    const cluster = new Started();
    const started = new Started();
    let api: KubernetesApi;

    beforeAll(async () => {
      api = await KubernetesApi.start(cluster);
      await api.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', PROMETHEUS_RULE);
    }, 30 * 60_000);
    afterEach(() => started.stopAll());
    afterAll(() => cluster.stopAll());

    /** Creates a namespace in which the API server warns about pods that Pod Security `restricted` would reject. */
    async function prepareRelease(namespace: string) {
      const labels = { 'pod-security.kubernetes.io/warn': 'restricted' };
      await api.call('POST', '/api/v1/namespaces', { metadata: { name: namespace, labels } });
      const directory = await started.add(new TempDirectory());
      const sink = await started.add(WebhookSink.start());
      const kubelet = await started.add(Kubelet.create(api, namespace));
      const config = {
        route: { receiver: 'default', group_by: ['alertname'], group_wait: '0s', group_interval: '1s' },
        receivers: [{ name: 'default', webhook_configs: [{ url: `${sink.url}team` }] }],
      };
      const common = { notifier: { config }, evaluator: { enabled: true } };

      /** Each of `values` is an object or a YAML text. */
      const upgrade = async (...values: readonly (object | string)[]): Promise<void> => {
        const texts = [common, ...values].map((one) => (typeof one === 'string' ? one : JSON.stringify(one)));
        const files = texts.map((text, at) => `--values=${directory.write(`${at}.yaml`, text)}`);
        const output = await api.helm('upgrade', '--install', 'tocsin', CHART, `--namespace=${namespace}`, ...files);
        expect(output).not.toContain('PodSecurity');
        await kubelet.sync();
      };
      const waitForNotification = (expected: string) => {
        const list = () =>
          sink.accepted.map(({ path, body }) => `${path} ${body.status} ${body.groupLabels['alertname']}`);
        return expect.poll(list, PATIENT).toContain(expected);
      };
      const waitForLog = (component: 'notifier' | 'evaluator', expected: string) =>
        expect.poll(() => kubelet.getProcess(component).output, PATIENT).toContain(expected);
      const waitForGroups = (...names: readonly string[]) => {
        const list = async () => {
          const response = await fetch(`http://${kubelet.addresses.evaluator}/api/v1/rules`);
          return listGroupNames((await response.json()) as RulesResponse);
        };
        return expect.poll(list, PATIENT).toEqual(names);
      };
      return { kubelet, sink, upgrade, waitForNotification, waitForLog, waitForGroups };
    }

    it('applies good files, survives bad ones, and forgets removed ones, without replacing a pod', async () => {
      const { kubelet, sink, upgrade, waitForNotification, waitForLog, waitForGroups } = await prepareRelease('files');
      const listPids = () => [kubelet.getProcess('notifier').pid, kubelet.getProcess('evaluator').pid];
      await upgrade();
      const pids = listPids();

      const misspelled = toOnCall('carl', `${sink.url}carol`);
      await upgrade({ notifier: { onCall: misspelled }, evaluator: { rules: { 'old.yml': toRules('Old') } } });
      await waitForLog('notifier', 'Loading configuration file failed');
      await waitForNotification('/team firing Old');

      const onCall = toOnCall('carol', `${sink.url}carol`);
      await upgrade({ notifier: { onCall }, evaluator: { rules: { 'new.yml': toRules('New', 'vector(') } } });
      await waitForLog('evaluator', 'Loading configuration and rules failed');
      await waitForGroups('Old');

      await upgrade({ notifier: { onCall }, evaluator: { rules: { 'new.yml': toRules('New') } } });
      await waitForGroups('New');
      await waitForNotification('/carol firing New');

      await upgrade();
      await waitForGroups();
      expect(listPids()).toEqual(pids);
    });

    it('follows PrometheusRule resources with the permissions of the chart, and logs why it cannot', async () => {
      const { upgrade, waitForNotification, waitForLog, waitForGroups } = await prepareRelease('rules');
      const path = '/apis/monitoring.coreos.com/v1/namespaces/rules/prometheusrules';
      const create = (name: string, release: string, spec: object) => {
        const metadata = { name, labels: { release } };
        return api.call('POST', path, {
          apiVersion: 'monitoring.coreos.com/v1',
          kind: 'PrometheusRule',
          metadata,
          spec,
        });
      };
      const prometheusRules = { enabled: true, selector: 'release=stack' };
      await upgrade({ evaluator: { prometheusRules } });
      await create('shop', 'stack', toRules('Shop'));
      await create('db', 'other', toRules('Db'));
      await waitForNotification('/team firing Shop');
      await waitForGroups('Shop');

      await api.call('PATCH', `${path}/shop`, { spec: toRules('Broken', 'vector(') });
      await api.call('PATCH', `${path}/db`, { metadata: { labels: { release: 'stack' } } });
      await waitForGroups('Db', 'Shop');
      await api.call('DELETE', `${path}/shop`);
      await waitForGroups('Db');

      // The chart's role now covers one namespace, and the flag asks for another.
      const flags = { 'kubernetes.namespace': 'default' };
      await upgrade({ evaluator: { prometheusRules: { ...prometheusRules, namespaces: ['rules'] }, flags } });
      await waitForLog('evaluator', 'prometheusrules.monitoring.coreos.com is forbidden');
    });

    it('connects the notifier and the evaluator with the TLS recipe of the guide', async () => {
      const { kubelet, upgrade, waitForNotification } = await prepareRelease('tls');
      const section = readFileSync(GUIDE, 'utf8').split('## Passwords and TLS')[1] ?? '';
      const [client = '', values = ''] = Array.from(section.matchAll(/```yaml\n([^`]*)```/g), ([, yaml]) => yaml);
      const authority = new TestAuthority();
      onTestFinished(() => authority.remove());
      const { cert, key } = authority.issue('tocsin', 'DNS:tocsin');
      const [user, password] = ['tocsin', 'p@ss/word'];
      const web = {
        tls_server_config: { cert_file: 'tls.crt', key_file: 'tls.key' },
        basic_auth_users: { [user]: hashSync(password, 4) },
      };
      const files = { 'web.yml': JSON.stringify(web), 'tls.crt': cert, 'tls.key': key, 'ca.pem': authority.ca };
      const stringData = { ...files, 'client.yml': client, user, password };
      await api.call('POST', '/api/v1/namespaces/tls/secrets', { metadata: { name: 'tocsin-web' }, stringData });

      await upgrade(values, { evaluator: { rules: { 'a.yml': toRules('Secure') } } });
      await waitForNotification('/team firing Secure');
      const url = `https://${kubelet.addresses.notifier}/api/tocsin/v1/rules`;
      const options = { ca: authority.ca, servername: 'tocsin', auth: `${user}:${password}` };
      const response = await new Promise<IncomingMessage>((resolve, reject) =>
        get(url, options, resolve).on('error', reject),
      );
      expect(response.statusCode).toBe(200);
      expect(listGroupNames((await json(response)) as RulesResponse)).toEqual(['Secure']);
    });
  },
);
