import type * as api from '@tocsin/api/explanation';
import { integrationText } from '@tocsin/api/timeline';
import { quote } from '@tocsin/go/text/quote';
import { labelSetText, pickLabels } from '@tocsin/labels/label-set';
import { callNotifier } from '../client/call-api';
import { labelsFromArguments } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import { formatOutput } from '../command-line/text-output';

export const explain: RunCommand = async (flags, args, console) => {
  const at = flags.text('at');
  const explanation = await callNotifier<api.Explanation>(flags, {
    method: 'POST',
    path: '/api/tocsin/v1/explain',
    body: { labels: labelsFromArguments(args), ...(at !== '' && { at }) },
  });
  console.out(formatOutput(flags, explanation, explanation.matching.length === 0 ? explanationText : matchingText));
  return 0;
};

function matchingText({ matching }: api.Explanation): string {
  const first = matching[0]?.labels ?? {};
  const shared = Object.keys(first).filter((name) => matching.every(({ labels }) => labels[name] === first[name]));
  const alerts = matching.map(({ labels, state }) => {
    const own = Object.keys(labels).filter((name) => !shared.includes(name));
    return `  ${state}  ${labelSetText(pickLabels(labels, own))}\n`;
  });
  return `Several alerts have ${labelSetText(pickLabels(first, shared))}. Add labels to choose one:\n${alerts.join('')}`;
}

export function explanationText(view: api.Explanation): string {
  const { answers, at } = view;
  const lines = [
    `${labelSetText(view.labels)}  ${view.fingerprint}`,
    `As of ${at.slice(0, 19).replace('T', ' ')} UTC: ${statementText(view.firing)}`,
    '',
    ...answers.map(
      (one) => `${one.integration === null ? one.receiver : integrationText(one.integration)}: ${statementText(one)}`,
    ),
    '',
    'Route',
    ...routeLines(view.route, 1),
    ...suppressionLines(view),
    ...view.groups.flatMap((group) => ['', ...groupLines(group)]),
  ];
  return `${lines.join('\n')}\n`;
}

function statementText({ sentence, errors = [] }: api.Statement): string {
  return [sentence, ...errors].join('\n  Error: ');
}

function routeLines(route: api.ExplainedRoute, depth: number): string[] {
  const indent = '  '.repeat(depth);
  const mark = { matched: '+', 'not matched': '-', 'not asked': ' ' }[route.outcome];
  const text = routeText(route, depth === 1);
  return [`${indent}${mark} ${text}`, ...route.routes.flatMap((child) => routeLines(child, depth + 1))];
}

function routeText(
  { outcome, matchers, receiver, notifies, ...route }: api.ExplainedRoute,
  isDefault: boolean,
): string {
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

function suppressionLines({ inhibitedBy, silencedBy }: api.Explanation): string[] {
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

function groupLines({ receiver, key, id, alerts, exists, nextFlush, integrations }: api.ExplainedGroup): string[] {
  return [
    `Group of ${receiver}: ${key}  ${id}`,
    exists
      ? `  ${alerts} ${alerts === 1 ? 'alert' : 'alerts'}, next flush at ${nextFlush}`
      : `  no such group yet; first flush would be at ${nextFlush}`,
    ...integrations.flatMap(integrationLines),
  ];
}

/** What is recorded for the whole group. */
function integrationLines(integration: api.ExplainedIntegration): string[] {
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
