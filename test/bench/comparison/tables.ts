import { formatFigure, formatMarkdownTable } from '../figures';
import { align } from '../report';
import { groupByOutcome, summarize } from './summary';
import { type Contender, type MeasuredFigure } from './workload';

const HEADER = ['Workload', 'Peer', 'Tocsin', 'Ratio', 'With Redis', 'Ratio'];

/** Formats the comparison for a terminal. */
export function formatTextTable(figures: readonly MeasuredFigure[]): string {
  const rows = groupByOutcome(figures).flatMap((section) => [
    [],
    [section.title],
    ...section.figures.map((figure) => [`  ${figure.label}`, ...listCells(figure)]),
  ]);
  return align([HEADER, ...rows], 1).join('\n');
}

/** Formats the comparison for the documentation. */
export function formatGuideTable(figures: readonly MeasuredFigure[]): string {
  const keepTogether = (cell: string) => cell.replace(' ', '&nbsp;');
  const rows = groupByOutcome(figures).flatMap((section) => [
    [`**${section.title}**`],
    ...section.figures.map((figure) => [figure.label, ...listCells(figure).map(keepTogether)]),
  ]);
  return formatMarkdownTable([HEADER, ...rows]);
}

/** Formats each ratio that has a goal beside that goal. */
export function formatGoalsTable(figures: readonly MeasuredFigure[]): string {
  const rows = [['Goal', 'Setup', 'Ratio', 'At most', '']];
  for (const figure of figures) {
    for (const contender of ['tocsin', 'redis'] as const) {
      const goal = figure.goals?.[contender];
      if (goal === undefined) continue;
      const ratio = summarize(figure, contender)?.ratio ?? Number.POSITIVE_INFINITY;
      const setup = contender === 'redis' ? 'with Redis' : 'one process';
      rows.push([
        figure.label,
        setup,
        formatRatio(figure, contender),
        goal.toFixed(2),
        ratio <= goal ? 'met' : 'missed',
      ]);
    }
  }
  return align(rows, 2).join('\n');
}

function listCells(figure: MeasuredFigure): string[] {
  return [
    formatValue(figure, 'peer'),
    formatValue(figure, 'tocsin'),
    formatRatio(figure, 'tocsin'),
    formatValue(figure, 'redis'),
    formatRatio(figure, 'redis'),
  ];
}

function formatValue(figure: MeasuredFigure, contender: Contender): string {
  if (!figure.samples.has(contender)) return '–';
  const summary = summarize(figure, contender);
  if (summary === null) return 'failed';
  const value = `${formatFigure(summary.median)} ${figure.unit}`;
  return summary.spread === null ? value : `${value} ±${Math.round(summary.spread * 100)}%`;
}

function formatRatio(figure: MeasuredFigure, contender: Contender): string {
  return summarize(figure, contender)?.ratio?.toFixed(2) ?? '–';
}
