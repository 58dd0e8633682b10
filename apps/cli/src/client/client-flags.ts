import { duration, type Flag, text } from '../command-line/flag';

/** Source: amtool. */
const httpConfigFile = text(
  'http.config.file',
  'PATH',
  'File with an http_config for the connection: CA certificate, authorization, proxy.',
);

/** For `callNotifier`. */
export function notifierFlags(url = 'URL of the notifier', timeoutDefault = '30s'): readonly Flag[] {
  return [serverUrl('notifier.url', 'http://localhost:9093', url), httpConfigFile, timeout(timeoutDefault)];
}

/** For commands that use only Alertmanager's API. */
export const ALERTMANAGER_FLAGS = notifierFlags('URL of the notifier or Alertmanager');

/** For `callEvaluator`. */
export const EVALUATOR_CLIENT_FLAGS: readonly Flag[] = [
  serverUrl('evaluator.url', 'http://localhost:8880', 'URL of the evaluator'),
  httpConfigFile,
  timeout('30s'),
];

function timeout(byDefault: string): Flag {
  return duration('timeout', byDefault, 'Timeout of a request.');
}

function serverUrl(name: string, url: string, help: string): Flag {
  const flag = text(name, 'URL', `${help}. May contain user and password for basic authentication.`);
  return { ...flag, default: url, hasListVariable: true };
}
