import { hideUrlSecrets } from '@tocsin/config/secret';

/** What the quick start prints once all servers run. */
export function banner(facts: {
  version: string;
  notifierUrl: string;
  evaluatorUrl: string;
  /** Several are separated by commas. Null: the built-in metrics source. */
  datasourceUrl: string | null;
  /** Whether metrics can be pushed to the evaluator. */
  takesMetrics: boolean;
  /** Whether `--web.config.file` may ask clients for a password or a certificate. */
  hasWebConfig: boolean;
  /** The data directory, or `Redis`. */
  state: string;
}): string {
  const { version, notifierUrl, evaluatorUrl, datasourceUrl, takesMetrics, hasWebConfig, state } = facts;
  return [
    '',
    `Tocsin ${version} is running. Stop with Ctrl-C. State: ${state}`,
    '',
    `  Web page   ${notifierUrl}  alerts, silences, notifications`,
    `  Notifier   ${notifierUrl}  Alertmanager API`,
    `  Evaluator  ${evaluatorUrl}  ${evaluates(datasourceUrl, takesMetrics)}`,
    '',
    'Post a first alert from another terminal. Its notification is printed here after a few seconds:',
    '',
    `  ${firstAlert(notifierUrl)}`,
    ...(takesMetrics && datasourceUrl === null
      ? ['', 'Or push a metric, for which the rule QueueTooLong fires:', '', `  ${firstMetric(evaluatorUrl)}`]
      : []),
    ...addressesForCommands(notifierUrl, evaluatorUrl),
    ...(hasWebConfig
      ? ['', 'Because of --web.config.file, curl may need --user and --cacert, and `tocsin` a --http.config.file.']
      : []),
    '',
    '',
  ].join('\n');
}

function evaluates(datasourceUrl: string | null, takesMetrics: boolean): string {
  if (datasourceUrl !== null) return `evaluates rules on ${hideUrlSecrets(datasourceUrl)}`;
  return takesMetrics ? 'stores metrics and evaluates rules on them' : 'evaluates no rules: no datasource configured';
}

function firstAlert(notifierUrl: string): string {
  const alert = {
    labels: { alertname: 'HelloTocsin', severity: 'info', instance: 'my-machine' },
    annotations: { summary: 'The bell rings' },
  };
  const url = inShell(`${notifierUrl}/api/v2/alerts`);
  return `curl -H 'Content-Type: application/json' -d '${JSON.stringify([alert])}' ${url}`;
}

function firstMetric(evaluatorUrl: string): string {
  return `echo 'queue_length 120' | curl --data-binary @- ${inShell(`${evaluatorUrl}/metrics/job/demo`)}`;
}

/** For zsh, the brackets of an IPv6 address are a file pattern. */
function inShell(url: string): string {
  return url.includes('[') ? `'${url}'` : url;
}

/** By default, commands use the usual ports, where another Alertmanager may run in production. */
function addressesForCommands(notifierUrl: string, evaluatorUrl: string): string[] {
  const isUsual = (url: string, port: number): boolean =>
    ['localhost', '127.0.0.1', '[::1]'].some((host) => url === `http://${host}:${port}`);
  if (isUsual(notifierUrl, 9093) && isUsual(evaluatorUrl, 8880)) return [];
  const variables = `TOCSIN_NOTIFIER_URL=${inShell(notifierUrl)} TOCSIN_EVALUATOR_URL=${inShell(evaluatorUrl)}`;
  return [
    '',
    'Commands such as `tocsin alert add` need these addresses. Set them first in that terminal:',
    '',
    `  export ${variables}`,
  ];
}
