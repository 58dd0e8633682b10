import { freePort } from '@tocsin/common/testing/free-port';
import { RunningProcess } from '../support/process';
import { TempDirectory } from '../support/temp-directory';
import { startEvaluator } from '../support/tocsin';
import { waitFor } from '../support/wait-for';

const START_LIMIT_MS = 120_000;

/** A running evaluator. */
export interface Evaluator {
  readonly process: RunningProcess;
  stop(): Promise<void>;
}

/** A kind of evaluator. It sends its queries, alerts, and series to the stub. */
export interface EvaluatorTarget {
  readonly name: string;
  start(rules: string, stubUrl: string): Promise<Evaluator>;
}

export const TOCSIN_EVALUATOR: EvaluatorTarget = {
  name: 'tocsin',
  start: (rules, stubUrl) =>
    startEvaluator({
      rules,
      datasourceUrl: stubUrl,
      startLimitMs: START_LIMIT_MS,
      flags: [`--notifier.url=${stubUrl}`, `--remote-write.url=${stubUrl}/api/v1/write`],
    }),
};

export function createVmalertTarget(program: string): EvaluatorTarget {
  return {
    name: 'vmalert',
    start: (rules, stubUrl) =>
      startVmalert(program, rules, [
        ...['datasource', 'notifier', 'remoteWrite'].map((name) => `-${name}.url=${stubUrl}`),
        '-rule.resendDelay=1m',
        '-remoteWrite.maxQueueSize=1000000',
      ]),
  };
}

/** Starts vmalert with the text of a rule file, and waits until it is ready. */
export async function startVmalert(program: string, rules: string, flags: readonly string[]): Promise<Evaluator> {
  const directory = new TempDirectory();
  const address = `127.0.0.1:${await freePort()}`;
  const process = await RunningProcess.spawn({
    command: program,
    args: [`-rule=${directory.write('rules.yml', rules)}`, `-httpListenAddr=${address}`, ...flags],
  });
  const isReady = async () => (await fetch(`http://${address}/health`)).ok;
  await waitFor('vmalert to be ready', isReady, { limitMs: START_LIMIT_MS });
  return {
    process,
    stop: async () => {
      await process.kill();
      await directory.stop();
    },
  };
}
