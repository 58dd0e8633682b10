import { groupByOutcome, summarize } from './summary';
import { type MeasuredFigure } from './workload';

// All lengths are in pixels.
const WIDTH = 760;
const MARGIN = 16;
const TOP = 84;
const ROW_HEIGHT = 32;
const BAR_HEIGHT = 11;

/** Where the ratio is 1. The scale is logarithmic, so a loss and a win by the same factor are equally long. */
const EVEN_X = 560;
const LONGEST_BAR = 140;

const SERIES = [
  { contender: 'tocsin', name: 'Tocsin', color: '#1c6dd0' },
  { contender: 'redis', name: 'Tocsin with Redis', color: '#e08a1e' },
] as const;

/** Draws the ratios to the peer as an SVG bar chart. It has its own background, so it is legible on a dark page. */
export function drawChart(figures: readonly MeasuredFigure[]): string {
  const rows = groupByOutcome(figures).flatMap((section) => section.figures);
  const ratios = rows.flatMap((figure) => SERIES.map(({ contender }) => summarize(figure, contender)?.ratio ?? 1));
  const doublings = ratios.filter((ratio) => ratio > 0).map((ratio) => Math.abs(Math.log2(ratio)));
  const widthPerDoubling = LONGEST_BAR / Math.max(1, ...doublings);
  const bottom = TOP + rows.length * ROW_HEIGHT;
  const size = `width="${WIDTH}" height="${bottom + MARGIN}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 0 ${WIDTH} ${bottom + MARGIN}"`,
    '  font-family="Helvetica, Arial, sans-serif" font-size="12" fill="#1f2328">',
    `<rect ${size} rx="8" fill="#fff"/>`,
    ...drawHeading(),
    ...rows.flatMap((figure, at) => drawRow(figure, TOP + at * ROW_HEIGHT, widthPerDoubling)),
    `<path d="M${EVEN_X} ${TOP - 20}V${bottom}" stroke="#1f2328"/>`,
    '</svg>\n',
  ].join('\n');
}

function drawHeading(): string[] {
  const title = 'Cost relative to Alertmanager or vmalert (logarithmic scale)';
  const legend = SERIES.flatMap(({ name, color }, at) => [
    `<rect x="${MARGIN + at * 80}" y="42" width="${BAR_HEIGHT}" height="${BAR_HEIGHT}" fill="${color}"/>`,
    `<text x="${MARGIN + at * 80 + 16}" y="52">${name}</text>`,
  ]);
  return [
    `<text x="${MARGIN}" y="28" font-size="15" font-weight="bold">${title}</text>`,
    ...legend,
    `<text x="${EVEN_X - 8}" y="${TOP - 8}" text-anchor="end">← Tocsin does better</text>`,
    `<text x="${EVEN_X + 8}" y="${TOP - 8}">The peer does better →</text>`,
  ];
}

function drawRow(figure: MeasuredFigure, top: number, widthPerDoubling: number): string[] {
  const elements = [
    `<path d="M${MARGIN} ${top}H${WIDTH - MARGIN}" stroke="#e4e7eb"/>`,
    `<text x="${MARGIN}" y="${top + 20}">${figure.label}</text>`,
  ];
  for (const [at, { contender, color }] of SERIES.entries()) {
    const ratio = summarize(figure, contender)?.ratio ?? 0;
    if (ratio <= 0) continue;
    const y = top + 4 + at * (BAR_HEIGHT + 2);
    const width = Math.round(Math.abs(Math.log2(ratio)) * widthPerDoubling);
    const x = ratio < 1 ? EVEN_X - width : EVEN_X;
    const labelPlace = ratio < 1 ? `x="${x - 4}" text-anchor="end"` : `x="${x + width + 4}"`;
    elements.push(
      `<rect x="${x}" y="${y}" width="${width}" height="${BAR_HEIGHT}" fill="${color}"/>`,
      `<text ${labelPlace} y="${y + 10}" font-size="11">${ratio.toFixed(2)}×</text>`,
    );
  }
  return elements;
}
