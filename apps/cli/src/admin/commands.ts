import { BOTH_SERVERS_FLAGS, notifierFlags } from '../client/client-flags';
import { type Command, listFlags } from '../command-line/command';
import { integer, optIn, singleSection, text } from '../command-line/flag';
import { outputFlag } from '../command-line/text-output';
import { SERVER_COMMANDS } from '../servers/commands';

/** A restore connects to Redis in the same way as a server. */
const REDIS_FLAGS = SERVER_COMMANDS.filter(({ name }) => name === 'notifier')
  .flatMap(listFlags)
  .filter(({ name }) => name.startsWith('redis.') && name !== 'redis.outage-grace');

export const ADMIN_COMMANDS: readonly Command[] = [
  {
    name: 'status',
    summary: 'Checks that monitoring works: targets, rules, senders, configuration, and notifications.',
    details:
      'These are the checks that the web UI shows. The exit code is 1 if one of them fails, and 4 if one has no result yet.',
    sections: singleSection(...notifierFlags(), outputFlag()),
    load: async () => (await import('./status')).status,
  },
  {
    name: 'reload',
    summary: 'Reloads the files of a running notifier and evaluator, and prints their errors.',
    details:
      'A server with invalid files keeps its previous configuration, and the exit code is 1. A server whose URL you did not set is skipped if it is not running. The command names the other instances that the notifier knows of, which you must reload yourself.',
    sections: singleSection(...BOTH_SERVERS_FLAGS),
    load: async () => (await import('./reload')).reload,
  },
  {
    name: 'audit',
    aliases: ['audit list'],
    summary: 'Shows who changed what, newest first.',
    details: 'With --access.file, it needs the role admin.',
    sections: singleSection(
      text('login', 'NAME', 'Show only the changes of this login or token.'),
      text('from', 'TIME', 'Start of the time range.'),
      text('to', 'TIME', 'End of the time range.'),
      integer('limit', 100, 'Maximum number of entries, at most 1000.'),
      outputFlag('table'),
      ...notifierFlags(),
    ),
    load: async () => (await import('./audit')).audit,
  },
  {
    name: 'backup',
    args: 'FILE',
    summary: 'Saves a snapshot of a running installation to a file.',
    details:
      'The server needs --web.enable-admin-api. The file contains the key that signs links, so only its owner can read it.',
    sections: singleSection(
      ...BOTH_SERVERS_FLAGS,
      optIn('evaluator-only', 'Back up the evaluator at --evaluator.url, if it shares its state with no notifier.'),
    ),
    load: async () => (await import('./backup')).backup,
  },
  {
    name: 'restore',
    args: 'FILE',
    summary: 'Replaces the state of a stopped installation with a backup.',
    details:
      'Restores to Redis if --redis.url is set, and otherwise to --storage.path, wherever the backup came from. Changes nothing if Tocsin is running there, or if the file is corrupt or from a newer version.',
    sections: singleSection(
      text('storage.path', 'PATH', 'Data directory to restore to.', 'data/'),
      optIn('notify-again', 'Notify again about alerts of rules that are still firing, even if the backup is recent.'),
      ...REDIS_FLAGS,
    ),
    load: async () => (await import('./restore')).restore,
  },
  {
    name: 'version',
    summary: 'Shows the version of this program.',
    sections: [],
    load: async () => (await import('../command-line/version')).printVersion,
  },
];
