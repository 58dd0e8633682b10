import { buildSlackMessage } from '@tocsin/notifier/receivers/integrations/slack/slack.integration';
import { GoTemplates } from '@tocsin/notifier/receivers/templates/go-templates';
import { NotificationFacts } from '@tocsin/notifier/receivers/templates/notification-facts';
import { type Rendering, renderMessage } from '@tocsin/notifier/receivers/templates/rendering';
import { configOf } from '@tocsin/notifier/receivers/testing/built-integration';
import { aNotification, aNotifiedAlert } from '@tocsin/notifier/receivers/integration.contract';
import type { NotifiedAlert } from '@tocsin/notifier/storage/notifications/notification-record';
import { realisticAlert } from '../support/alerts';
import type { BenchRun } from './bench-case';
import { cpuOfCalls } from './measure';
import type { Values } from './report';

type Make = (rendering: Rendering) => unknown;

const slack = configOf('slack', { api_url: 'http://slack.test/', channel: '#alerts', send_resolved: true });
const written = configOf('slack', {
  api_url: 'http://slack.test/',
  channel: '#{{ .CommonLabels.team }}',
  title: '{{ .CommonLabels.alertname }} ({{ .Alerts.Firing | len }})',
  text: '{{ range .Alerts }}*{{ .Status | toUpper }}* {{ .Annotations.summary }}\n{{ range .Labels.SortedPairs }}• {{ .Name }}: `{{ .Value }}`\n{{ end }}{{ end }}',
});

const MESSAGES: readonly { name: string; alerts: number; make: Make }[] = [
  { name: 'Slack, 3 alerts', alerts: 3, make: (rendering) => buildSlackMessage(slack, rendering, null) },
  {
    name: 'Slack with custom text, 3 alerts',
    alerts: 3,
    make: (rendering) => buildSlackMessage(written, rendering, null),
  },
  { name: 'HTML of a mail, 3 alerts', alerts: 3, make: mail },
  { name: 'HTML of a mail, 100 alerts', alerts: 100, make: mail },
];

function mail(rendering: Rendering): string {
  return rendering.html('{{ template "email.default.html" . }}');
}

/** CPU time to render messages, in this process and without a server. */
export const templates: BenchRun = async ({ progress }) => {
  const engine = new GoTemplates(() => Date.now());
  return MESSAGES.map(({ name, alerts, make }) => {
    progress(name);
    return { name, byTarget: new Map([['tocsin', measure(engine, alerts, make)]]) };
  });
};

function measure(engine: GoTemplates, count: number, make: Make): Values {
  const groupLabels = { alertname: 'KubePodNotReadyForTooLong', cluster: 'eu-central-1' };
  const notification = aNotification({ groupLabels, alerts: Array.from({ length: count }, (_, nth) => alertOf(nth)) });
  const render = (): void => {
    const facts = new NotificationFacts(notification, 'team-platform', 'https://alerts.example.org');
    const made = renderMessage(facts, engine, make);
    if (!made.ok || made.fallbackReason !== null) throw new Error(made.ok ? (made.fallbackReason ?? '') : made.error);
  };
  return cpuOfCalls(render);
}

/** An alert of the same group. Every third one is resolved. */
function alertOf(nth: number): NotifiedAlert {
  const startsAtMs = Date.UTC(2026, 0, 1) + nth;
  const { labels, annotations, generatorURL } = realisticAlert(nth, { startsAtMs, endsAtMs: 0 });
  const group = { alertname: 'KubePodNotReadyForTooLong', cluster: 'eu-central-1', team: 'platform' };
  const endsAtMs = nth % 3 === 2 ? startsAtMs + 60_000 : 0;
  return aNotifiedAlert({
    labels: { ...labels, ...group },
    annotations,
    generatorURL: generatorURL ?? '',
    startsAtMs,
    endsAtMs,
  });
}
