import { duration, type Flag, secret, text } from '../command-line/flag';

const httpConfigFile = text(
  'http.config.file',
  'PATH',
  'File with an http_config for the connection, such as a CA certificate, credentials, or a proxy.',
);

const CREDENTIAL_FLAGS = [
  secret('token', 'TOKEN', 'Token to log in with. Prefer TOCSIN_TOKEN, because other users can see a command line.'),
  text('token-file', 'PATH', 'File whose first line is the token.'),
  httpConfigFile,
];

/** Returns the flags that `callNotifier` reads. `url` is the help text of `--notifier.url`. */
export function notifierFlags(url = 'URL of the notifier', timeoutDefault = '30s'): readonly Flag[] {
  return [serverUrl('notifier.url', 'http://localhost:9093', url), ...CREDENTIAL_FLAGS, timeout(timeoutDefault)];
}

/** The connection flags of commands that also work with a plain Alertmanager. */
export const ALERTMANAGER_FLAGS = notifierFlags('URL of the notifier or Alertmanager');

/** The flags that `callEvaluator` reads. */
export const EVALUATOR_CLIENT_FLAGS: readonly Flag[] = [
  serverUrl('evaluator.url', 'http://localhost:8880', 'URL of the evaluator'),
  ...CREDENTIAL_FLAGS,
  timeout('30s'),
];

/** The flags of commands that call both servers. */
export const BOTH_SERVERS_FLAGS = [
  ...notifierFlags(),
  ...EVALUATOR_CLIENT_FLAGS.filter(({ name }) => name === 'evaluator.url'),
];

function timeout(byDefault: string): Flag {
  return duration('timeout', byDefault, 'Timeout for each request.');
}

function serverUrl(name: string, url: string, help: string): Flag {
  const flag = text(name, 'URL', `${help}. It can include a user name and password for basic authentication.`);
  return { ...flag, default: url, hasListVariable: true };
}
