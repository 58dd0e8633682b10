import type * as api from '@tocsin/api/explanation';
import { describeIntegration, toIntegrationName } from '@tocsin/api/timeline';
import { formatCount } from '@tocsin/common/format-count';
import { hasEntries } from '@tocsin/common/records';
import { joinNonEmpty } from '@tocsin/common/text';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, formatLabelSet, pickLabels } from '@tocsin/labels/label-set';
import { callNotifier } from '../client/call-api';
import { parseLabelArguments } from '../command-line/arguments';
import type { RunCommand } from '../command-line/command';
import { formatEventTime, formatLocalTime } from '../command-line/local-time';
import { formatOutput, stripControlCharacters, toLines } from '../command-line/text-output';
import { readTimeParameter } from '../command-line/time-flags';
import { fetchStory } from './alert-story';

/** With more labels than this, the first line has only those that the user typed, so that the cause is easy to find. */
const MAX_LEADING_LABELS = 3;

/** Runs `tocsin explain`. Text output shows times in the user's time zone; JSON output is the raw API response. */
export const explain: RunCommand = async (flags, args, console) => {
  const at = readTimeParameter(flags, 'at', { ms: Date.now(), side: 'before' });
  const typed = parseLabelArguments(args);
  const explanation = await callNotifier<api.Explanation>(flags, {
    method: 'POST',
    path: '/api/tocsin/v1/explain',
    body: { labels: typed, at },
    expectedField: 'summary',
  });
  const story = flags.text('output') === 'json' ? '' : await fetchStory(flags, explanation);
  const toText = (): string => {
    // Join each sentence's parts before `stripControlCharacters` runs, because it could trim the spaces between them.
    const printable = stripControlCharacters(localizeSentences(explanation));
    if (printable.matching.length > 0) return matchingText(printable);
    if (flags.isOn('verbose')) return `${formatExplanation(printable, typed, story)}\n${formatDetails(printable)}`;
    const hasCurrentStory = story !== '' && at === undefined;
    return formatExplanation(hasCurrentStory ? omitRoutinePages(printable) : printable, typed, story);
  };
  console.out(formatOutput(flags, explanation, toText));
  return 0;
};

/** The API lists at most this many matching alerts. */
const MAX_MATCHING = 100;

function matchingText({ matching, notes, summary }: api.Explanation): string {
  const first = matching[0]?.labels ?? {};
  const shared = Object.keys(first).filter((name) => matching.every(({ labels }) => labels[name] === first[name]));
  const alerts = matching.map(({ labels, state }) => {
    const own = Object.keys(labels).filter((name) => !shared.includes(name));
    return `  ${state}  ${formatLabelSet(pickLabels(labels, own))}\n`;
  });
  const choose = `Several alerts have ${formatLabelSet(pickLabels(first, shared))}. Add labels to choose one:`;
  const rest =
    matching.length < MAX_MATCHING ? '' : `These are the ${matching.length} most severe. ${summary.sentence}\n`;
  return `${[...notes.map(statementText), choose].join('\n')}\n${alerts.join('')}${rest}`;
}

/** Formats an RFC 3339 time for a sentence. */
type FormatTime = (time: string) => string;

function createTimeFormatter({ at }: api.Explanation): FormatTime {
  return (time) => formatLocalTime(Date.parse(time), Date.parse(at));
}

/** Rebuilds each sentence from its parts, because the times in the notifier's sentence are in UTC. */
function localizeSentences(explanation: api.Explanation): api.Explanation {
  const formatTime = createTimeFormatter(explanation);
  const formatPart = (part: api.SentencePart): string => {
    if (typeof part === 'string') return part;
    return 'time' in part ? formatTime(part.time) : part.text;
  };
  const localize = <Statement extends api.ExplanationSentence>(statement: Statement): Statement => ({
    ...statement,
    sentence: statement.parts.map(formatPart).join(''),
  });
  const { summary, notes, answers } = explanation;
  return { ...explanation, summary: localize(summary), notes: notes.map(localize), answers: answers.map(localize) };
}

/** Leaves out the answers about people whose pages go as planned, because the story already tells of them. */
function omitRoutinePages(explanation: api.Explanation): api.Explanation {
  const isRoutine = ({ group, integration, state, errors }: api.IntegrationSummary): boolean => {
    if (integration === null || errors !== undefined) return false;
    const { pages = [] } = explanation.groups.find(({ id }) => id === group) ?? {};
    const own = pages.filter(({ name }) => name === toIntegrationName(integration).receiver);
    if (state === 'scheduled') return own.some((page) => page.state === 'next');
    return state === 'notified' && own.length > 0;
  };
  return { ...explanation, answers: explanation.answers.filter((answer) => !isRoutine(answer)) };
}

/** Returns the cause, the story, one line for each integration, and what else nearly applied. */
function formatExplanation({ labels, summary, answers, notes }: api.Explanation, typed: Labels, story: string): string {
  const hasManyLabels = Object.keys(labels).length > MAX_LEADING_LABELS;
  const leading = hasManyLabels ? pickLabels(labels, ['alertname', ...Object.keys(typed)]) : labels;
  const cause = `${describeAlert(leading)}: ${statementText(summary)}\n`;
  const details = [...answers.map(describeDelivery), ...notes.map(statementText)];
  if (hasManyLabels) details.push(`Labels: ${formatLabelSet(labels)}`);
  return joinNonEmpty([cause, story, toLines(details)], story === '' ? '' : '\n');
}

/** Returns the alert's name followed by its other labels, such as `DiskFull{instance="db1"}`. */
function describeAlert(labels: Labels): string {
  const { alertname, ...others } = labels;
  if (alertname === undefined) return formatLabelSet(labels);
  return hasEntries(others) ? `${alertname}${formatLabelSet(others)}` : alertname;
}

function describeDelivery(answer: api.IntegrationSummary): string {
  const recipient = answer.integration === null ? answer.receiver : describeIntegration(answer.integration);
  return `${recipient}: ${statementText(answer)}`;
}

function formatDetails(explanation: api.Explanation): string {
  const formatTime = createTimeFormatter(explanation);
  const lines = [
    `As of ${formatEventTime(explanation.at)}, fingerprint ${explanation.fingerprint}`,
    '',
    'Route',
    ...routeLines(explanation.route, 1),
    ...suppressionLines(explanation, formatTime),
    ...explanation.groups.flatMap((group) => ['', ...groupLines(group, formatTime)]),
  ];
  return toLines(lines);
}

function statementText({ sentence, errors = [] }: api.ExplanationSentence): string {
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
  if (outcome === 'not asked') {
    const wouldMatch = route.wouldMatch ? ', although this one would, too' : '';
    return `${receiver}: not evaluated, an earlier route matched${wouldMatch} (${all || 'no matchers'})`;
  }
  if (outcome === 'not matched') {
    const failed = matchers.filter(({ matches }) => !matches).map(({ matcher }) => matcher);
    return `${receiver}: does not match ${failed.join(', ')}${route.nearMiss ? ` (${route.nearMiss.reason})` : ''}`;
  }
  const why = isDefault ? 'default route' : all === '' ? 'no matchers' : `matches ${all}`;
  return [
    `${receiver}: ${why}`,
    ...(notifies ? ['receives this alert'] : []),
    ...(route.continue ? ['continue'] : []),
  ].join(', ');
}

function suppressionLines({ inhibitedBy, silencedBy }: api.Explanation, formatTime: FormatTime): string[] {
  const lines = silencedBy.map(
    ({ id, matchers, createdBy, comment, endsAt }) =>
      `  silence ${id} ${matchers.join(' or ')} by ${createdBy || '(no author)'} until ${formatTime(endsAt)}: ${quote(comment)}`,
  );
  if (inhibitedBy !== null) {
    const { rule, labels, fingerprint } = inhibitedBy;
    lines.push(`  inhibited by ${formatLabelSet(labels)}  ${fingerprint} (rule ${rule})`);
  }
  return lines.length === 0 ? [] : ['', 'Suppressed', ...lines];
}

function groupLines(group: api.ExplainedGroup, formatTime: FormatTime): string[] {
  const { receiver, key, id, alerts, exists, integrations } = group;
  const nextCheck = formatTime(group.nextFlush);
  return [
    `Group of ${receiver}: ${key}  ${id}`,
    exists
      ? `  ${formatCount(alerts, 'alert')}, next checked for changes at ${nextCheck}`
      : `  no such group yet; it would first be checked at ${nextCheck}`,
    ...integrations.flatMap((integration) => integrationLines(integration, formatTime)),
  ];
}

/** Returns lines for an integration's last sent, pending, and failed notifications, which cover the whole group. */
function integrationLines(integration: api.ExplainedIntegration, formatTime: FormatTime): string[] {
  const { lastNotified, pending, lastFailed } = integration;
  const lines: string[] = [];
  if (lastNotified !== null) {
    const { at, firing, resolved } = lastNotified;
    lines.push(`last notification at ${formatTime(at)}: ${firing.length} firing, ${resolved.length} resolved`);
  }
  if (pending !== null) lines.push(`pending since ${formatTime(pending.since)}: ${pending.reason}`);
  if (lastFailed !== null)
    lines.push(`failed at ${formatTime(lastFailed.at)}: ${lastFailed.reason} (${lastFailed.error})`);
  return lines.map((line) => `  ${describeIntegration(integration.integration)}: ${line}`);
}
