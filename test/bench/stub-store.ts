/**
 * A datasource in its own process. Each query says how many series it returns. Alerts and samples are accepted and counted.
 * Answers are prepared in advance, because the stub shares the machine with the measured server.
 */
import { createServer, type IncomingMessage } from 'node:http';
import { portOf } from '../support/port-of';
import { type StubCounts } from './stub-process';

const NO_CONTENT = 204;

let counts: StubCounts = { evaluations: 0, alerts: 0, writes: 0, delaysMs: [] };

/** `series_17{rule="3"}` returns 17 series. A joined query contains several of them, each with the mark of its rule. */
const SERIES_QUERY = /series_(\d+)(?:\{rule="(\d+)"\})?(?: > 0\), "(\w+)", "(\d+)")?/g;

/** Two answers for each rule, so that values change with every evaluation. */
const answers = new Map<string, [string, string]>();

/** The series of all rules in an expression, and the number of these rules. */
function answerTo(expression: string): { answer: Buffer; rules: number } {
  const rules = [...expression.matchAll(SERIES_QUERY)];
  const series = rules.map(([key, count, rule = '', mark = 'rule', number = rule]) => {
    const marks = { rule, [mark]: number };
    const [next, after] = answers.get(key) ?? [render(Number(count), marks, 1), render(Number(count), marks, 2)];
    answers.set(key, [after, next]);
    return next;
  });
  const result = series.filter((text) => text !== '').join(',');
  const answer = Buffer.from(`{"status":"success","data":{"resultType":"vector","result":[${result}]}}`);
  return { answer, rules: rules.length };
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

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString('latin1');
}

const server = createServer((request, response) => {
  const { url = '' } = request;
  void bodyOf(request).then((body) => {
    if (!url.includes('/api/v1/query')) {
      if (url.includes('/alerts')) counts.alerts++;
      else if (request.method === 'POST') counts.writes++;
      response.writeHead(url.includes('/alerts') ? 200 : NO_CONTENT).end();
      return;
    }
    const parameters = new URLSearchParams(`${url.slice(url.indexOf('?') + 1)}&${body}`);
    const { answer, rules } = answerTo(parameters.get('query') ?? '');
    // An evaluator also sends queries that are not evaluations of a rule.
    if (rules > 0) {
      counts.evaluations += rules;
      const time = parameters.get('time') ?? '';
      const evaluationTimeMs = /^[\d.]+$/.test(time) ? Number(time) * 1000 : Date.parse(time);
      counts.delaysMs.push(Date.now() - evaluationTimeMs);
    }
    response.writeHead(200, { 'content-type': 'application/json', 'content-length': answer.length }).end(answer);
  });
});
server.keepAliveTimeout = 120_000;
server.listen(0, '127.0.0.1', () => process.send?.({ port: portOf(server.address()) }));

process.on('message', () => {
  process.send?.(counts);
  counts = { evaluations: 0, alerts: 0, writes: 0, delaysMs: [] };
});
process.on('disconnect', () => process.exit());
