/** Measured values of one case on one target, by column. */
export type Values = Readonly<Record<string, number>>;

/** One case, measured on each target. */
export interface CaseResult {
  readonly name: string;
  readonly byTarget: ReadonlyMap<string, Values>;
  readonly goals?: Goals;
}

/** The highest values that are allowed, by column. */
export interface Goals {
  /** Of the ratio to the peer. */
  readonly ratio?: Values;
  /** Of Tocsin's own value, where a ratio says nothing: the peer has no such value, or one close to 0. */
  readonly value?: Values;
}

/** Lines of a table: each case with a row a target and, for two targets, the ratio of the first to the second. */
export function formatTable(title: string, results: readonly CaseResult[]): string {
  const columns = [...new Set(results.flatMap(({ byTarget }) => [...byTarget.values()].flatMap(Object.keys)))];
  const rows: string[][] = [[title, '', ...columns]];
  for (const { name, byTarget } of results) {
    let label = name;
    for (const [target, values] of byTarget) {
      rows.push([label, target, ...columns.map((column) => formatNumber(values[column]))]);
      label = '';
    }
    const ratios = ratiosOf(byTarget);
    if (ratios) rows.push(['', 'ratio', ...columns.map((column) => formatNumber(ratios[column]))]);
  }
  return align(rows, 2).join('\n');
}

/** Lines of a table: each value that has a goal, beside that of the peer. */
export function formatGoals(results: readonly CaseResult[]): string {
  const rows = results.flatMap((result) => [...goalRows(result)]);
  return align([['Work', 'Measured', 'Server', 'Value', 'Peer', 'Ratio', 'Goal', ''], ...rows], 3).join('\n');
}

function* goalRows({ name, byTarget, goals = {} }: CaseResult): Iterable<string[]> {
  const [[server, ours] = ['', {}], [, peer] = ['', {}]] = [...byTarget];
  const ratios = ratiosOf(byTarget) ?? {};
  const row = (column: string, measured: number | undefined, goal: number, unit: string) => [
    ...[name, column, server],
    ...[ours[column], peer[column], ratios[column]].map(formatNumber),
    `${formatNumber(goal)}${unit}`,
    measured !== undefined && measured <= goal ? '' : 'missed',
  ];
  for (const [column, goal] of Object.entries(goals.ratio ?? {})) yield row(column, ratios[column], goal, ' ×');
  for (const [column, goal] of Object.entries(goals.value ?? {})) yield row(column, ours[column], goal, '');
}

/** First target's values divided by the second's; null with one target. */
function ratiosOf(byTarget: ReadonlyMap<string, Values>): Values | null {
  const [first, second] = [...byTarget.values()];
  if (!first || !second) return null;
  const shared = Object.keys(first).filter((column) => second[column] !== undefined && second[column] !== 0);
  return Object.fromEntries(shared.map((column) => [column, (first[column] ?? 0) / (second[column] ?? 1)]));
}

/** The results as JSON. */
export function toJson(title: string, results: readonly CaseResult[]): string {
  const cases = results.map(({ name, byTarget, goals }) => ({
    case: name,
    ...Object.fromEntries(byTarget),
    ratio: ratiosOf(byTarget),
    ...(goals && { goals }),
  }));
  return JSON.stringify({ bench: title, cases }, null, 2);
}

function formatNumber(value: number | undefined): string {
  if (value === undefined) return '–';
  if (Math.abs(value) >= 100) return value.toFixed(0);
  if (Math.abs(value) >= 10) return value.toFixed(1);
  return value.toFixed(2);
}

/** `texts`: number of columns with text. The others have numbers. */
export function align(rows: readonly string[][], texts: number): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) =>
    row
      .map((cell, column) => (column < texts ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0)))
      .join('  ')
      .trimEnd(),
  );
}
