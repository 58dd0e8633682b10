import { notifierFlags } from '../client/client-flags';
import { listFlags, type Command } from '../command-line/command';
import { duration, type Flag, singleSection, text, texts } from '../command-line/flag';
import { outputFlag } from '../command-line/text-output';
import { localConfigFlag } from '../options/local-config';
import { SERVER_COMMANDS } from '../servers/commands';

/** It isn't 9093, so that a shadow can run on Alertmanager's machine, and no sender mistakes it for Alertmanager. */
const SHADOW_PORT = 9193;

const NOTIFIER_FLAGS = SERVER_COMMANDS.filter(({ name }) => name === 'notifier').flatMap(listFlags);

/** The flags that a shadow passes on to its notifier as they are. */
const PASSED_FLAGS: readonly Flag[] = [
  localConfigFlag("Configuration to try. Default: the one in Alertmanager's API."),
  text('web.listen-address', 'HOST:PORT', 'Address of the web UI and the API.', `127.0.0.1:${SHADOW_PORT}`),
  ...NOTIFIER_FLAGS.filter(({ name }) => ['web.config.file', 'log.level', 'log.format'].includes(name)),
];

export const SHADOW_COMMANDS: readonly Command[] = [
  {
    name: 'shadow report',
    summary: 'Shows where a shadow differs from its Alertmanager.',
    details: 'The exit code is 1 if there is a difference, and 4 if no alert has been compared yet.',
    sections: singleSection(outputFlag(), ...notifierFlags('URL of the shadow').map(withShadowPort)),
    load: async () => (await import('./shadow-report')).shadowReport,
  },
  {
    name: 'shadow',
    summary: 'Follows a running Alertmanager and compares it with Tocsin, without sending anything.',
    details: "It reads the configuration, silences, and alerts from Alertmanager's API, and ignores REDIS_URL.",
    sections: singleSection(
      texts('alertmanager.url', 'URL', 'URL of the Alertmanager to follow. Repeat it for each replica of a cluster.'),
      text('http.config.file', 'PATH', 'File with an http_config for the connection to Alertmanager.'),
      duration('interval', '5s', 'Minimum time between polls of Alertmanager.'),
      text('storage.path', 'PATH', 'Data directory. The shadow uses only its subdirectory shadow/.', 'data/'),
      ...PASSED_FLAGS,
    ),
    load: async () => {
      const { runShadow } = await import('./run-shadow');
      return (flags, _args, console) => runShadow(flags, console, { all: NOTIFIER_FLAGS, passed: PASSED_FLAGS });
    },
  },
];

function withShadowPort(flag: Flag): Flag {
  return flag.name === 'notifier.url' ? { ...flag, default: `http://localhost:${SHADOW_PORT}` } : flag;
}
