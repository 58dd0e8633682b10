import type { ExplainedGroup, ExplainedIntegration, ExplainedRoute, Explanation } from '@tocsin/api/explanation';
import { integrationText } from '@tocsin/api/timeline';
import { quote } from '@tocsin/go/text/quote';
import { labelSetText } from '@tocsin/labels/label-set';
import { callNotifier } from '../client/call-api';
import { labelsFromArguments } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import { formatOutput } from '../command-line/text-output';

export const explain: RunCommand = async (flags, args, console) => {
  const at = flags.text('at');
  const explanation = await callNotifier<Explanation>(flags, {
    method: 'POST',
    path: '/api/tocsin/v1/explain',
    body: { labels: labelsFromArguments(args), ...(at !== '' && { at }) },
  });
  console.out(formatOutput(flags, explanation, explanation.matching.length === 0 ? explanationText : matchingText));
  return 0;
};

function matchingText({ matching }: Explanation): string {
  const alerts = matching.map(({ labels, state }) => `  ${state}  ${labelSetText(labels)}`);
  return `${['Several alerts have these labels. Add labels to choose one:', ...alerts].join('\n')}\n`;
}

export function explanationText(view: Explanation): string {
  const { answers, at } = view;
  const lines = [
    `${labelSetText(view.labels)}  ${view.fingerprint}`,
    `As of ${at.slice(0, 19).replace('T', ' ')} UTC: ${view.firing.sentence}`,
    '',
    ...answers.map(
      ({ receiver, integration, sentence }) =>
        `${integration === null ? receiver : integrationText(integration)}: ${sentence}`,
    ),
    '',
    'Route',
    ...routeLines(view.route, 1),
    ...suppressionLines(view),
    ...view.groups.flatMap((group) => ['', ...groupLines(group)]),
  ];
  return `${lines.join('\n')}\n`;
}

function routeLines(route: ExplainedRoute, depth: number): string[] {
  const indent = '  '.repeat(depth);
  const mark = { matched: '+', 'not matched': '-', 'not asked': ' ' }[route.outcome];
  const text = routeText(route, depth === 1);
  return [`${indent}${mark} ${text}`, ...route.routes.flatMap((child) => routeLines(child, depth + 1))];
}

function routeText({ outcome, matchers, receiver, notifies, ...route }: ExplainedRoute, isDefault: boolean): string {
  const all = matchers.map(({ matcher }) => matcher).join(', ');
  if (outcome === 'not asked') return `${receiver}: not evaluated, an earlier route matched (${all || 'no matchers'})`;
  if (outcome === 'not matched') {
    const failed = matchers.filter(({ matches }) => !matches).map(({ matcher }) => matcher);
    return `${receiver}: does not match ${failed.join(', ')}`;
  }
  const why = isDefault ? 'default route' : all === '' ? 'no matchers' : `matches ${all}`;
  return [
    `${receiver}: ${why}`,
    ...(notifies ? ['receives this alert'] : []),
    ...(route.continue ? ['continue'] : []),
  ].join(', ');
}

function suppressionLines({ inhibitedBy, silencedBy }: Explanation): string[] {
  const lines = silencedBy.map(
    ({ id, matchers, createdBy, comment, endsAt }) =>
      `  silence ${id} ${matchers.join(' or ')} by ${createdBy || '(no author)'} until ${endsAt}: ${quote(comment)}`,
  );
  if (inhibitedBy !== null) {
    const { rule, labels, fingerprint } = inhibitedBy;
    lines.push(`  inhibited by ${labelSetText(labels)}  ${fingerprint} (rule ${rule})`);
  }
  return lines.length === 0 ? [] : ['', 'Suppressed', ...lines];
}

function groupLines({ receiver, key, id, alerts, exists, nextFlush, integrations }: ExplainedGroup): string[] {
  return [
    `Group of ${receiver}: ${key}  ${id}`,
    exists
      ? `  ${alerts} ${alerts === 1 ? 'alert' : 'alerts'}, next flush at ${nextFlush}`
      : `  no such group yet; first flush would be at ${nextFlush}`,
    ...integrations.flatMap(integrationLines),
  ];
}

/** What is recorded for the whole group. */
function integrationLines(integration: ExplainedIntegration): string[] {
  const { told: lastNotified, pending, deadLetter: lastFailed } = integration;
  const lines: string[] = [];
  if (lastNotified !== null) {
    const { at, firing, resolved } = lastNotified;
    lines.push(`last notification at ${at}: ${firing.length} firing, ${resolved.length} resolved`);
  }
  if (pending !== null) lines.push(`pending since ${pending.since}: ${pending.reason}`);
  if (lastFailed !== null) lines.push(`failed at ${lastFailed.at}: ${lastFailed.reason} (${lastFailed.error})`);
  return lines.map((line) => `  ${integrationText(integration.integration)}: ${line}`);
}
