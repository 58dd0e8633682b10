// Formats a report for a terminal or as Markdown, with the same sentences in both.
import { type AlertAdvice, type AlertLoad, type LongerFor, MEMORY_ADVICE, type Report } from '@tocsin/api/report';
import { formatCount } from '@tocsin/common/format-count';
import { joinNonEmpty } from '@tocsin/common/text';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatMarkdownTable, plain, shortenList, toCode, type Literal } from '../command-line/markdown';
import {
  describeGap,
  describeLateTimeline,
  formatLength,
  formatTime,
  type TimeFormat,
} from '../command-line/period-text';
import { formatTitledTable, toLines } from '../command-line/text-output';

/** Formats a report for a terminal. */
export function formatReport(report: Report, format: TimeFormat): string {
  const tables = listTables(report, plain).map((table) => formatTitledTable(table));
  const advice = report.advice.map((one) => {
    const options = one.longerFor.map((option) => {
      const remaining = String(option.remaining).padStart(3);
      return `  +${option.by.padStart(3)}   ${remaining} ${describeOption(option, one, report)}`;
    });
    return toLines([...introduceLongerFor(one, plain, '"for"'), ...options, ...describeFlapping(one, plain)]);
  });
  const hint = advice.length > 0 ? 'Try it: tocsin backtest\n' : '';
  return [toLines(listSummary(report, format)), ...tables, ...advice].join('\n') + hint;
}

/** Formats a report as GitHub's Markdown. */
export function formatReportMarkdown(report: Report, format: TimeFormat): string {
  const advice = report.advice.map((one) => {
    const options = one.longerFor.map((option) => {
      return `- +${option.by}: ${option.remaining} ${describeOption(option, one, report)}`;
    });
    const paragraphs = [introduceLongerFor(one, toCode, toCode('for')), options, describeFlapping(one, toCode)];
    return paragraphs
      .filter((lines) => lines.length > 0)
      .map(toLines)
      .join('\n');
  });
  const blocks = [
    '### Tocsin report\n',
    ...listSummary(report, format).map((line) => `${line}\n`),
    ...listTables(report, toCode).map(formatMarkdownTable),
    ...shortenList(advice),
    advice.length > 0 ? 'Try it: `tocsin backtest`\n' : '',
  ];
  return joinNonEmpty(blocks, '\n');
}

function listSummary(
  { from, to, shortenedBy, isCutByRetention, counts, total, gaps }: Report,
  format: TimeFormat,
): string[] {
  const period = format.endsNow ? formatLength(from, to) : `${formatTime(from, format)} to ${formatTime(to, format)}`;
  const sent = formatCount(total.pages, counts === 'pages' ? 'page' : 'notification');
  return [
    `${period}: ${formatCount(total.escalations, 'escalation')}, ${sent}, ${total.atNight} at night`,
    ...(shortenedBy === 'timeline' ? [describeLateTimeline(from, isCutByRetention, format)] : []),
    ...(shortenedBy === 'memory' ? [`The report begins at ${formatTime(from, format)}. ${MEMORY_ADVICE}`] : []),
    ...gaps.map((gap) => describeGap(gap, format)),
  ];
}

/** Returns the tables that have rows, each with its header as the first row. */
function listTables({ counts, people, alerts }: Report, literal: Literal): string[][][] {
  const [who, sent] = counts === 'pages' ? ['Person', 'Pages'] : ['Receiver', 'Notifications'];
  const personRows = people.map(({ name, pages, atNight, nightsInterrupted }) => {
    return [literal(name), ...[pages, atNight, nightsInterrupted].map(String)];
  });
  const alertHeader = ['Alert', 'Escalations', sent, 'At night', 'Acknowledged', 'After', 'Auto-resolved'];
  const tables = [
    [[who, sent, 'At night', 'Nights interrupted'], ...personRows],
    [alertHeader, ...alerts.map((row) => toAlertCells(row, literal))],
  ];
  return tables.filter((rows) => rows.length > 1);
}

function toAlertCells(row: AlertLoad, literal: Literal): string[] {
  const counts = [row.escalations, row.pages, row.atNight, row.acknowledged].map(String);
  return [literal(getName(row)), ...counts, formatDelay(row.medianSecondsToAcknowledge), String(row.autoResolved)];
}

/** Formats a time to acknowledge, in whole minutes from one minute on. */
function formatDelay(seconds: number | null): string {
  if (seconds === null) return '-';
  return formatPrometheusDuration(seconds < 60 ? seconds * 1_000 : Math.round(seconds / 60) * 60_000);
}

function introduceLongerFor(advice: AlertAdvice, literal: Literal, setting: string): string[] {
  if (advice.longerFor.length === 0) return [];
  return [`${literal(getName(advice))} usually resolves by itself. With a longer ${setting}:`];
}

/** Returns the words that follow the number of remaining escalations. */
function describeOption({ remaining, acknowledgedAvoided }: LongerFor, advice: AlertAdvice, report: Report): string {
  const escalations = report.alerts.find(({ alertname }) => alertname === advice.alertname)?.escalations ?? 0;
  // A longer `for` can also split an escalation in two, so the difference may be less than the number avoided.
  const others = Math.max(escalations - remaining, acknowledgedAvoided);
  const remain = remaining === 1 ? 'escalation remains' : 'escalations remain';
  if (others === 0) return remain;
  if (others === 1) return `${remain}; the other one had ${acknowledgedAvoided === 0 ? 'not ' : ''}been acknowledged`;
  return `${remain}; ${acknowledgedAvoided} of the ${others} others had been acknowledged`;
}

function describeFlapping(advice: AlertAdvice, literal: Literal): string[] {
  if (advice.keepFiringFor === undefined) return [];
  const setting = literal(`keep_firing_for: ${advice.keepFiringFor}`);
  return [
    `${literal(getName(advice))} flaps, and notifies again when it returns. Bridge its longest gap with ${setting}`,
  ];
}

function getName({ alertname }: { alertname: string }): string {
  return alertname || '(no alertname)';
}
