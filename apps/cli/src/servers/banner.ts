import { formatCount } from '@tocsin/common/format-count';
import { hideUrlSecrets } from '@tocsin/config/secret';

interface BannerFacts {
  readonly version: string;
  /** The command with which the user started Tocsin, such as `bin/tocsin`. */
  readonly program: string;
  readonly notifierUrl: string;
  readonly evaluatorUrl: string;
  /** The datasource URLs, separated by commas. Null if rules query the built-in metrics store. */
  readonly datasourceUrl: string | null;
  /** Whether metrics can be pushed to the evaluator. */
  readonly takesMetrics: boolean;
  /** The data directory, or `Redis`. */
  readonly state: string;
  readonly restored: { readonly alerts: number; readonly silences: number };
  /** Whether the user has set this flag. */
  readonly isSet: (flag: string) => boolean;
}

/**
 * A shell expression that makes each example alert unique. An identical alert wouldn't notify until `repeat_interval`.
 */
const NEW_ID = '$(date +%s%N)';

/** Returns the welcome text that the quick start prints once all servers are running. */
export function formatBanner(facts: BannerFacts): string {
  const { version, program, notifierUrl, evaluatorUrl, state, isSet } = facts;
  const paragraphs = [
    [`Tocsin ${version} is running. Stop with Ctrl-C. State: ${state}`, ...describeRestoredState(facts.restored)],
    [
      `  Web UI     ${notifierUrl}  alerts, silences, notifications; Alertmanager's API`,
      `  Evaluator  ${evaluatorUrl}  ${evaluates(facts)}`,
    ],
    isSet('web.listen-address')
      ? []
      : ['Only this machine can open the web UI. To allow others, add --web.listen-address=:9093'],
    ...(isSet('config.file') ? [] : listExampleCommands(facts)),
    ...listAddressHints(facts),
    isSet('web.config.file')
      ? ['Because of --web.config.file, curl may need --user and --cacert, and `tocsin` a --http.config.file.']
      : [],
    [`To explore the web UI with a day of sample alerts and on-call data, run: ${quoteForShell(program)} demo`],
  ];
  return `\n${paragraphs.flatMap((lines) => (lines.length > 0 ? `${lines.join('\n')}\n\n` : [])).join('')}`;
}

function describeRestoredState({ alerts, silences }: BannerFacts['restored']): string[] {
  const counted = (count: number, noun: string) => (count === 0 ? [] : [formatCount(count, noun)]);
  const parts = [...counted(alerts, 'alert'), ...counted(silences, 'silence')];
  return parts.length === 0 ? [] : [`Restored ${parts.join(' and ')} from the previous run.`];
}

function evaluates({ datasourceUrl, takesMetrics }: BannerFacts): string {
  if (datasourceUrl !== null) return `evaluates rules on ${hideUrlSecrets(datasourceUrl)}`;
  return takesMetrics ? 'stores metrics and evaluates rules on them' : 'evaluates no rules: no datasource configured';
}

function listExampleCommands({
  program,
  notifierUrl,
  evaluatorUrl,
  datasourceUrl,
  takesMetrics,
  isSet,
}: BannerFacts): string[][] {
  const address = isDefaultAddress(notifierUrl, 9093) ? '' : ` --notifier.url=${quoteForShell(notifierUrl)}`;
  const alerts = JSON.stringify([{ labels: { alertname: 'HelloTocsin', instance: 'my-machine', id: `'${NEW_ID}'` } }]);
  const hasExampleRule = takesMetrics && datasourceUrl === null && !isSet('evaluator.config.file');
  const push = `echo 'queue_length 120' | curl --data-binary @- ${quoteForShell(`${evaluatorUrl}/metrics/job/demo`)}`;
  return [
    ['Post a first alert from another terminal. Its notification is printed here after five seconds:'],
    [`  ${quoteForShell(program)} alert add HelloTocsin instance=my-machine id=${NEW_ID}${address}`],
    [`With curl, post an alert${hasExampleRule ? ', or push a metric for which the rule QueueTooLong fires' : ''}:`],
    [
      `  curl -H 'Content-Type: application/json' -d '${alerts}' ${quoteForShell(`${notifierUrl}/api/v2/alerts`)}`,
      ...(hasExampleRule ? [`  ${push}`] : []),
    ],
  ];
}

/**
 * Quotes a word for the shell if needed: paths can contain spaces, and zsh treats an IPv6 address's brackets as a glob.
 */
function quoteForShell(word: string): string {
  return /^[\w./:@-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

function isDefaultAddress(url: string, port: number): boolean {
  return ['localhost', '127.0.0.1', '[::1]'].some((host) => url === `http://${host}:${port}`);
}

/**
 * Returns a hint to export the servers' URLs if Tocsin isn't on the default ports. Without these variables, CLI
 * commands would go to whatever uses the default ports, which may be a production Alertmanager.
 */
function listAddressHints({ notifierUrl, evaluatorUrl }: BannerFacts): string[][] {
  if (isDefaultAddress(notifierUrl, 9093) && isDefaultAddress(evaluatorUrl, 8880)) return [];
  return [
    ['Other commands, such as `tocsin explain`, need these addresses. Set them first in that terminal:'],
    [`  export TOCSIN_NOTIFIER_URL=${quoteForShell(notifierUrl)} TOCSIN_EVALUATOR_URL=${quoteForShell(evaluatorUrl)}`],
  ];
}
