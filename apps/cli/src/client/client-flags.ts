import { duration, type Flag, text } from '../command-line/flag';

const httpConfigFile = text(
  'http.config.file',
  'PATH',
  'File with an http_config for the connection, such as a CA certificate, credentials, or a proxy.',
);

/** Returns the flags that `callNotifier` reads. `url` is the help text of `--notifier.url`. */
export function notifierFlags(url = 'URL of the notifier', timeoutDefault = '30s'): readonly Flag[] {
  return [serverUrl('notifier.url', 'http://localhost:9093', url), httpConfigFile, timeout(timeoutDefault)];
}

/** The connection flags of commands that also work with a plain Alertmanager. */
export const ALERTMANAGER_FLAGS = notifierFlags('URL of the notifier or Alertmanager');

/** The flags that `callEvaluator` reads. */
export const EVALUATOR_CLIENT_FLAGS: readonly Flag[] = [
  serverUrl('evaluator.url', 'http://localhost:8880', 'URL of the evaluator'),
  httpConfigFile,
  timeout('30s'),
];

function timeout(byDefault: string): Flag {
  return duration('timeout', byDefault, 'Timeout for each request.');
}

function serverUrl(name: string, url: string, help: string): Flag {
  const flag = text(name, 'URL', `${help}. It can include a user name and password for basic authentication.`);
  return { ...flag, default: url, hasListVariable: true };
}
