/** The responses of a stub datasource. Each query says how many series it returns. */
import { type IncomingMessage } from 'node:http';

/** `series_17{rule="3"}` returns 17 series. A joined query contains several of them, each with the mark of its rule. */
const SERIES_QUERY = /series_(\d+)(?:\{rule="(\d+)"\})?(?: > 0\), "(\w+)", "(\d+)")?/g;

/** Two answers for each rule, so that values change with every evaluation. */
const answers = new Map<string, [string, string]>();

/** Returns the response to a query, and the IDs of the rules that are joined in it. */
export function answerQuery(expression: string): { answer: Buffer; rules: string[] } {
  const rules = [...expression.matchAll(SERIES_QUERY)];
  const series = rules.map(([key, count, rule = '', mark = 'rule', number = rule]) => {
    const marks = { rule, [mark]: number };
    const [next, after] = answers.get(key) ?? [render(Number(count), marks, 1), render(Number(count), marks, 2)];
    answers.set(key, [after, next]);
    return next;
  });
  const result = series.filter((text) => text !== '').join(',');
  const answer = Buffer.from(`{"status":"success","data":{"resultType":"vector","result":[${result}]}}`);
  return { answer, rules: rules.map((match) => match[2] ?? '') };
}

function render(count: number, marks: Readonly<Record<string, string>>, value: number): string {
  const result = Array.from({ length: count }, (_, at) => ({
    metric: {
      __name__: `series_${count}`,
      ...marks,
      instance: `10.0.${at >> 8}.${at & 255}:9100`,
      job: 'node-exporter',
      namespace: 'monitoring',
      pod: `node-exporter-${at}`,
      cluster: 'eu-central-1',
    },
    value: [Math.floor(Date.now() / 1000), String(value + at)],
  }));
  return JSON.stringify(result).slice(1, -1);
}

/** Reads a request, and returns the parameters in its URL and body. They are empty unless it is a query. */
export async function readParameters(request: IncomingMessage): Promise<URLSearchParams> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  if (!isQuery(request)) return new URLSearchParams();
  const { url = '' } = request;
  return new URLSearchParams(`${url.slice(url.indexOf('?') + 1)}&${Buffer.concat(chunks).toString('latin1')}`);
}

export function isQuery({ url = '' }: IncomingMessage): boolean {
  return url.includes('/api/v1/query');
}
