// Formats a backtest for a terminal or for a comment on a pull request, with the same sentences in both.
import { sumBy } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { joinNonEmpty } from '@tocsin/common/text';
import { quote } from '@tocsin/go/text/quote';
import type { AlertRow, ReceiverRow, Sides } from '@tocsin/notifier/backtest';
import { formatMarkdownTable, plain, shortenList, toCode, type Literal } from '../command-line/markdown';
import {
  describeGap,
  describeLateTimeline,
  formatLength,
  formatTime,
  type TimeFormat,
} from '../command-line/period-text';
import { formatTable, formatTitledTable, toLines } from '../command-line/text-output';
import type { BacktestView } from './backtest-view';

const NO_DIFFERENCE = 'The change makes no difference to the numbers of alerts, pages, and notifications.';
const NO_NOTIFICATIONS = 'Neither side notifies anyone in this period, so nothing was compared.';
const INCONCLUSIVE = "the backtest can't tell what the change does to these alerts";
const LOST = 'these alerts were acknowledged, would still fire, and would notify no one';

/** Formats a backtest for a terminal. */
export function formatBacktest(view: BacktestView, format: TimeFormat): string {
  const tables = listTables(view, plain).map((table) => formatTitledTable(table));
  const untested = view.notTested.map(({ alertname, reason }) => [`  ${alertname}`, reason]);
  const unexamined = view.inconclusive.map(({ alertname, reason }) => [`  ${alertname}`, reason]);
  const lost = view.lost.flatMap((alert) => [
    [`  ${formatTime(alert.startsAt, format)}`, `${formatAlert(alert)}  ${describeAcknowledgement(alert, plain)}`],
    ['', alert.reason],
  ]);
  const blocks = [
    toLines(listSummary(view, format, plain)),
    ...(tables.length > 0 ? tables : [toLines(describeNoDifference(view))]),
    toLines(describeUpperBound(view)),
    untested.length > 0 ? `NOT TESTED: the effect of these rules is unknown\n${formatTable(untested)}` : '',
    unexamined.length > 0 ? `INCONCLUSIVE: ${INCONCLUSIVE}\n${formatTable(unexamined)}` : '',
    lost.length > 0 ? `LOST: ${LOST}\n${formatTable(lost)}` : '',
  ];
  return joinNonEmpty(blocks, '\n');
}

/** Formats a backtest as GitHub's Markdown, with the lost alerts first. */
export function formatBacktestMarkdown(view: BacktestView, format: TimeFormat): string {
  const tables = listTables(view, toCode).map(formatMarkdownTable);
  const untested = view.notTested.map(({ alertname, reason }) => `- ${toCode(alertname)}: ${toCode(reason)}`);
  const unexamined = view.inconclusive.map(({ alertname, reason }) => `- ${toCode(alertname)}: ${reason}`);
  const lost = view.lost.map((alert) => {
    const what = `${formatTime(alert.startsAt, format)} ${toCode(formatAlert(alert))}`;
    return `- ${what}, ${describeAcknowledgement(alert, toCode)}; ${toCode(alert.reason)}`;
  });
  const blocks = [
    '### Tocsin backtest\n',
    ...listSummary(view, format, toCode).map((line) => `${line}\n`),
    lost.length > 0 ? `**Lost:** ${LOST}.\n\n${toLines(shortenList(lost))}` : '',
    unexamined.length > 0 ? `**Inconclusive:** ${INCONCLUSIVE}.\n\n${toLines(shortenList(unexamined))}` : '',
    ...(tables.length > 0 ? tables : [toLines(describeNoDifference(view))]),
    toLines(describeUpperBound(view)),
    untested.length > 0
      ? `**Not tested:** the effect of these rules is unknown.\n\n${toLines(shortenList(untested))}`
      : '',
  ];
  return joinNonEmpty(blocks, '\n');
}

function listSummary(view: BacktestView, format: TimeFormat, literal: Literal): string[] {
  return [
    `${describePeriod(view, format)}: ${formatCount(view.fired, 'alert')}.${describeRules(view)}`,
    ...describeCheck(view, format),
    ...describeMissingLabels(view, literal),
    ...describeShortening(view, format),
    ...view.gaps.map((gap) => describeGap(gap, format)),
  ];
}

function describePeriod({ from, to }: BacktestView, format: TimeFormat): string {
  if (!format.endsNow) return `From ${formatTime(from, format)} to ${formatTime(to, format)}`;
  return `Last ${formatLength(from, to)}`;
}

function describeRules({ check, changedRules, replayedRules }: BacktestView): string {
  const were = (number: number): string => (number === 1 ? 'was' : 'were');
  const changed = changedRules.length;
  if (check === null) {
    return ` ${formatCount(replayedRules, 'rule')} ${were(replayedRules)} evaluated again, ${changed} changed.`;
  }
  return changed === 0 ? '' : ` ${formatCount(changed, 'changed rule')} ${were(changed)} evaluated again.`;
}

function describeCheck({ check }: BacktestView, format: TimeFormat): string[] {
  if (check === null) return [];
  const { recorded, reproduced, reloads } = check;
  const line = `The base reproduces ${reproduced} of ${formatCount(recorded, 'recorded page')}.`;
  if (reproduced === recorded) return [line];
  const lastReload = reloads.at(-1);
  const cause =
    lastReload === undefined
      ? 'Either the base differs from what was running, or pages were late.'
      : `The configuration was last reloaded on ${formatTime(lastReload, format)}; --base may not match the time before.`;
  return [line, cause];
}

function describeMissingLabels({ missingLabels }: BacktestView, literal: Literal): string[] {
  if (missingLabels.length === 0) return [];
  const names = missingLabels.map(literal).join(', ');
  return [
    `The replayed alerts lack labels that the real ones had (${names}).`,
    'Alerts that really fired get those labels from the timeline, but routes and silences may miss all others.',
    'If these are external labels, add --prometheus.config.file.',
  ];
}

function describeShortening({ shortenedBy, isCutByRetention, from }: BacktestView, format: TimeFormat): string[] {
  if (shortenedBy === null) return [];
  if (shortenedBy === 'timeline') return [describeLateTimeline(from, isCutByRetention, format)];
  const advice = ' To go back further, raise --metrics.retention (in Prometheus, --storage.tsdb.retention.time).';
  return [`The metrics begin only on ${formatTime(from, format)}.${isCutByRetention ? advice : ''}`];
}

function describeNoDifference({ lost, notTested, inconclusive, receivers, check }: BacktestView): string[] {
  if (lost.length > 0) return [];
  if (receivers.length === 0) return [NO_NOTIFICATIONS];
  const hasUnreproducedPages = check !== null && check.reproduced < check.recorded;
  const isPartial = notTested.length > 0 || inconclusive.length > 0 || hasUnreproducedPages;
  return [isPartial ? 'What could be tested makes no difference.' : NO_DIFFERENCE];
}

function describeUpperBound({ check, alerts }: BacktestView): string[] {
  if (check === null) return ['Without --notifier.url, no one acknowledges or silences, so pages are an upper bound.'];
  const invented = sumBy(alerts, ({ neverFired }) => neverFired);
  if (invented === 0) return [];
  return [`No one responds to alerts that never really fired (${invented} here), so their pages are an upper bound.`];
}

/** Returns the tables that have rows that differ, each with its header as the first row. */
function listTables({ receivers, alerts, check }: BacktestView, literal: Literal): string[][][] {
  const receiverRows = receivers.filter((row) => [row.pages, row.atNight, row.notifications].some(differs));
  const alertRows = alerts.filter((row) => differs(row.fired) || differs(row.pages) || row.noLongerFiring.total > 0);
  const tables = [
    [['Receiver', 'Pages', 'At night', 'Notifications'], ...receiverRows.map((row) => toReceiverCells(row, literal))],
    [['Alert', 'Fired', 'Pages', ''], ...alertRows.map((row) => toAlertCells(row, check !== null, literal))],
  ];
  return tables.filter((rows) => rows.length > 1);
}

function toReceiverCells({ name, pages, atNight, notifications }: ReceiverRow, literal: Literal): string[] {
  const isPaged = pages.before + pages.after > 0;
  const pageCells = [pages, atNight].map((counts) => (isPaged ? formatChange(counts) : ''));
  return [literal(name), ...pageCells, formatChange(notifications)];
}

function toAlertCells(row: AlertRow, hasTimeline: boolean, literal: Literal): string[] {
  const { total, acknowledged } = row.noLongerFiring;
  const gone = total === 1 ? 'the 1 that no longer fires' : `the ${total} that no longer fire`;
  const note = hasTimeline && total > 0 ? `${acknowledged} of ${gone} had been acknowledged` : '';
  return [literal(row.alertname || '(no alertname)'), formatChange(row.fired), formatChange(row.pages), note];
}

function formatAlert({ labels }: BacktestView['lost'][number]): string {
  const { alertname = '', ...others } = labels;
  const pairs = Object.entries(others).map(([name, value]) => `${name}=${quote(value)}`);
  return [alertname, ...pairs].join(' ').trim();
}

function describeAcknowledgement({ acknowledgedBy, note }: BacktestView['lost'][number], literal: Literal): string {
  return `acknowledged by ${literal(acknowledgedBy)}${note === '' ? '' : `: ${literal(`"${note}"`)}`}`;
}

function differs({ before, after }: Sides<number>): boolean {
  return before !== after;
}

function formatChange({ before, after }: Sides<number>): string {
  return before === after ? String(before) : `${before} → ${after}`;
}
