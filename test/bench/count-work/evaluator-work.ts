import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { getPort } from '../../support/get-port';
import { Started } from '../../support/started';
import { startEvaluator } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';
import { ruleFile } from '../rules';
import { answerQuery, isQuery, readParameters } from '../stub-responses';
import { METER_ENV, takeWork } from './metered-process';
import { type WorkByName } from './work';

/** Few enough to be joined in one query, so that each query begins a new evaluation of the group. */
const RULES = 20;
const ALERTS_PER_RULE = 50;
const INTERVAL_MS = 1_000;

/** These create the alerts and compile the code, which is not counted. */
const WARM_UP_EVALUATIONS = 2;
const COUNTED_EVALUATIONS = 4;

/** Counts an evaluator's work for each firing alert in one evaluation, including the series that it writes. */
export async function countEvaluatorWork(): Promise<WorkByName> {
  const started = new Started();
  try {
    const datasource = await started.add(SteppedDatasource.start());
    const evaluator = await startEvaluator({
      rules: ruleFile({ groups: 1, rules: RULES, series: ALERTS_PER_RULE }, INTERVAL_MS),
      datasourceUrl: datasource.url,
      flags: [
        `--notifier.url=${datasource.url}`,
        `--remote-write.url=${datasource.url}/api/v1/write`,
        // Otherwise the number of re-sends would depend on the elapsed time.
        '--rules.alert.resend-delay=1h',
      ],
      env: METER_ENV,
    });
    await started.add(evaluator);
    // A graceful shutdown would wait for the query that the datasource still holds.
    await started.add({ stop: () => evaluator.kill() });

    await datasource.allowEvaluations(WARM_UP_EVALUATIONS);
    await takeWork(evaluator.process);
    await datasource.allowEvaluations(COUNTED_EVALUATIONS);
    return { 'rule evaluation': await takeWork(evaluator.process, COUNTED_EVALUATIONS * RULES * ALERTS_PER_RULE) };
  } finally {
    await started.stopAll();
  }
}

/** A datasource that holds the queries of rules until it is told to respond. It accepts all alerts and series. */
class SteppedDatasource {
  private readonly server = createServer((request, response) => void this.handle(request, response));
  /** Each function responds to one query. */
  private readonly held: (() => void)[] = [];

  static async start(): Promise<SteppedDatasource> {
    const datasource = new SteppedDatasource();
    datasource.server.keepAliveTimeout = 0;
    await once(datasource.server.listen(0, '127.0.0.1'), 'listening');
    return datasource;
  }

  get url(): string {
    return `http://127.0.0.1:${getPort(this.server.address())}`;
  }

  /** Responds to this many queries, and resolves when the next one shows that the last evaluation is complete. */
  async allowEvaluations(count: number): Promise<void> {
    for (let done = 0; done < count; done++) {
      const respond = await waitFor('a query', () => this.held.shift());
      respond();
    }
    await waitFor('a query', () => this.held.length > 0);
  }

  async stop(): Promise<void> {
    this.server.closeAllConnections();
    await once(this.server.close(), 'close');
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // A request is incomplete if the evaluator was killed meanwhile.
    const parameters = await readParameters(request).catch(() => null);
    if (parameters === null || !isQuery(request)) return void response.end();
    const { answer, rules } = answerQuery(parameters.get('query') ?? '');
    const respond = () => void response.writeHead(200, { 'content-type': 'application/json' }).end(answer);
    if (rules.length > 0) this.held.push(respond);
    else respond();
  }
}
