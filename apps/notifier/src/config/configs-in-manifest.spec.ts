import { runToCompletion } from '@tocsin/common/time/slices';
import { extractTexts } from '@tocsin/config/manifests';
import { formatFinding } from '@tocsin/config/yaml-document';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { loadConfigs } from './config.loader';
import { extractManifestConfigs } from './configs-in-manifest';

const load = (text: string, options = {}) =>
  loadConfigs(async () => text, '/', { matcherMode: 'fallback', isForOtherMachine: true, ...options });

async function errorsOf(text: string): Promise<string[]> {
  const configs = await load(text);
  return configs.flatMap(({ loaded }) => (loaded.ok ? [] : loaded.findings.map((one) => formatFinding('f.yml', one))));
}

async function warningsOf(text: string): Promise<string[]> {
  const configs = await load(text);
  return configs.flatMap(({ loaded }) =>
    loaded.ok ? [...loaded.warnings, ...loaded.config.lint].map((one) => formatFinding('f.yml', one)) : [],
  );
}

const resource = (spec: string) => `apiVersion: monitoring.coreos.com/v1beta1
kind: AlertmanagerConfig
metadata: {name: team, namespace: shop}
spec:
${spec}`;

const ROUTE = '  route: {receiver: chat}\n';

describe('loadConfigs', () => {
  it('finds the configurations in Secrets and ConfigMaps beside other resources', async () => {
    const config = 'route: {receiver: a}\nreceivers: [{name: a}]\n';
    const text = `apiVersion: v1
kind: ConfigMap
metadata: {name: map}
data:
  settings.yml: |
    # of Alertmanager
    route: {receiver: a}
    receivers: [{name: a}]
  page.tmpl: '{{ define "a" }}{{ end }}'
  extensions.yml: |
    receivers: [{name: a, template_language: handlebars}]
---
apiVersion: v1
kind: Service
---
apiVersion: v1
kind: Secret
metadata: {name: main, namespace: monitoring}
data: {alertmanager.yaml: ${Buffer.from(config).toString('base64')}, password: eA==}
`;
    const configs = await load(text);
    expect(configs.map(({ name, loaded }) => [name, loaded.ok])).toEqual([
      ['ConfigMap map, settings.yml', true],
      ['Secret monitoring/main, alertmanager.yaml', true],
    ]);
  });

  it('finds none in other manifests', async () => {
    expect(await load('apiVersion: v1\nkind: Service')).toEqual([]);
  });

  it('reports errors, also those that name another line, with lines of the whole file', async () => {
    const text = `apiVersion: v1
kind: ConfigMap
data:
  alertmanager.yml: |
    route: {receiver: a}
    receivers: [{name: b}]
    route: {}
`;
    expect(await errorsOf(text)).toEqual([
      'f.yml:5:23: undefined receiver "a" used in route',
      'f.yml:7:5: "route" is already set in line 5',
    ]);
  });
});

describe('an AlertmanagerConfig', () => {
  it('is converted as by prometheus-operator', async () => {
    const texts = extractTexts(
      resource(`  route:
    receiver: chat
    groupBy: [alertname]
    matchers: [{name: job, value: 'a|b', matchType: =~}, {name: old, value: x.*, regex: true}]
    routes: [{receiver: mail, muteTimeIntervals: [nights], matchers: [{name: severity, value: info}]}]
  receivers:
  - name: chat
    slackConfigs: [{apiURL: {name: slack, key: url}, channel: '#a', sendResolved: false}]
    discordConfigs: [{apiURL: {name: discord, key: url}}]
  - name: mail
    emailConfigs: [{to: a@shop.example, headers: [{key: Subject, value: x}]}]
  inhibitRules: [{sourceMatch: [{name: a, value: b}], targetMatch: [{name: a, value: c}], equal: [d]}]
  timeIntervals:
  - name: nights
    timeIntervals: [{times: [{startTime: '22:00', endTime: '24:00'}], daysOfMonth: [{start: 1, end: 5}, {start: -1}]}]
`),
      extractManifestConfigs,
    );
    const [config] = runToCompletion(texts);
    if (!config?.ok) throw new Error(JSON.stringify(config));
    const { global: _, ...sections } = parse(config.text) as Record<string, unknown>;
    const url = 'https://slack.com/api/chat.postMessage';
    expect(sections).toEqual({
      route: {
        receiver: 'default',
        routes: [
          {
            receiver: 'shop/team/chat',
            group_by: ['alertname'],
            matchers: ['job=~"a|b"', 'old=~"x.*"', 'namespace="shop"'],
            continue: true,
            routes: [
              {
                receiver: 'shop/team/mail',
                mute_time_intervals: ['shop/team/nights'],
                matchers: ['severity="info"'],
              },
            ],
          },
        ],
      },
      receivers: [
        { name: 'default' },
        {
          name: 'shop/team/chat',
          slack_configs: [{ api_url: url, channel: '#a', send_resolved: false }],
          discord_configs: [{ webhook_url: url }],
        },
        { name: 'shop/team/mail', email_configs: [{ to: 'a@shop.example', headers: { Subject: 'x' } }] },
      ],
      inhibit_rules: [
        {
          source_matchers: ['a="b"', 'namespace="shop"'],
          target_matchers: ['a="c"', 'namespace="shop"'],
          equal: ['d'],
        },
      ],
      time_intervals: [
        {
          name: 'shop/team/nights',
          time_intervals: [
            { times: [{ start_time: '22:00', end_time: '24:00' }], days_of_month: ['1:5', '-1:-1'], location: 'UTC' },
          ],
        },
      ],
    });
  });

  it('reads the time intervals of v1alpha1', async () => {
    const intervals = '  muteTimeIntervals: [{name: n, timeIntervals: [{weekdays: [sunday]}]}]\n';
    const route = '  route: {receiver: a, routes: [{activeTimeIntervals: [n]}]}\n  receivers: [{name: a}]\n';
    expect(await errorsOf(resource(intervals + route))).toEqual([]);
    expect(await errorsOf(resource(route))).toEqual([
      'f.yml:5:56: undefined time interval "shop/team/n" used in route',
    ]);
  });

  it('says once which values of other resources are not checked', async () => {
    const http = 'httpConfig: {tlsConfig: {ca: {configMap: {name: ca, key: crt}}, keySecret: {name: k, key: key}}}';
    const slack = `slackConfigs: [{apiURL: {name: slack, key: url}, channel: a, ${http}}]`;
    expect(await warningsOf(resource(`${ROUTE}  receivers:\n  - name: chat\n    ${slack}\n`))).toEqual([
      'f.yml:8:29: values in Secrets and ConfigMaps are not checked: slack/url, ca/crt, k/key',
    ]);
  });

  it('can update messages of Slack, although the URL is in a Secret', async () => {
    const slack = "{apiURL: {name: slack, key: url}, channel: '#a', updateMessage: true}";
    expect(await errorsOf(resource(`${ROUTE}  receivers: [{name: chat, slackConfigs: [${slack}]}]\n`))).toEqual([]);
  });

  it('may use templates that another resource defines', async () => {
    const slack = (text: string) => `  receivers: [{name: chat, slackConfigs: [{channel: '#a', text: '${text}'}]}]\n`;
    expect(await warningsOf(resource(ROUTE + slack('{{ template "our.text" . }}')))).toEqual([]);
    expect(await warningsOf(resource(ROUTE + slack('{{ .Missing }}')))).toEqual([
      expect.stringContaining('template error'),
    ]);
  });

  it.each([
    ['an unknown field', '    slackConfig: []', '8:5: unknown field "slackConfig", did you mean "slackConfigs"?'],
    [
      'a field of alertmanager.yml',
      '    slack_configs: []',
      '8:5: unknown field "slack_configs", did you mean "slackConfigs"?',
    ],
    [
      'a wrong value',
      '    webhookConfigs:\n    - maxAlerts: many\n      url: http://a',
      '9:18: expected a whole number',
    ],
    ['a missing value', '    webhookConfigs:\n    - maxAlerts: 5', '9:7: one of url or url_file must be configured'],
  ])('reports %s at its place', async (_, receiver, message) => {
    const errors = await errorsOf(resource(`${ROUTE}  receivers:\n  - name: chat\n${receiver}\n`));
    expect(errors).toEqual([expect.stringContaining(`f.yml:${message}`)]);
  });

  it('needs a receiver for its first route, which others inherit', async () => {
    const errors = await errorsOf(resource('  route: {routes: [{receiver: a}]}\n  receivers: [{name: a}]\n'));
    expect(errors).toEqual(['f.yml:5:10: the first route must have a receiver']);
  });

  it('can be checked together with a file with extensions', async () => {
    const [config] = await load(resource(`${ROUTE}  receivers: []\n`), { extensionsFile: '/missing.yml' });
    expect(config?.loaded).toMatchObject({ ok: false, findings: [{ file: '/missing.yml' }] });
  });
});
