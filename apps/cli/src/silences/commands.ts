import { ALERTMANAGER_FLAGS, notifierFlags } from '../client/client-flags';
import type { Command } from '../command-line/command';
import { duration, type Flag, optIn, optOut, singleSection, text, texts } from '../command-line/flag';
import { outputFlag } from '../command-line/text-output';

const LIST_FLAGS: readonly Flag[] = [{ ...optIn('quiet', 'Print only the IDs.'), short: 'q' }, outputFlag('table')];

const COMMENT: Flag = { ...text('comment', 'TEXT', 'Why the alerts are silenced.'), short: 'c' };

const END = text('end', 'TIME', 'When the silence expires. Overrides --duration.');

const AUTHOR: Flag = { ...text('author', 'TEXT', 'Author of the silence. Default: your user name.'), short: 'a' };

const ANNOTATION = texts('annotation', 'NAME=VALUE', 'Add an annotation to the silence.');

const REQUIRE_COMMENT = optOut('require-comment', 'Fail without --comment.');

export const SILENCE_COMMANDS: readonly Command[] = [
  {
    name: 'silence add',
    args: 'MATCHER…',
    summary: 'Creates a silence.',
    details:
      "Prints the silence's ID. Each MATCHER is name=value, name!=value, name=~regex, or name!~regex. A first argument without an operator is the alert name.",
    sections: singleSection(
      COMMENT,
      { ...duration('duration', '1h', 'How long the silence lasts.'), short: 'd' },
      text('start', 'TIME', 'When the silence starts. Default: now.'),
      END,
      text('repeat', 'CRON', "Repeat the silence on this schedule of five cron fields, such as '0 2 * * tue'."),
      text(
        'location',
        'ZONE',
        'Time zone of --repeat and of times, such as Europe/Berlin. Default: UTC with --repeat, otherwise yours.',
      ),
      text('until', 'TIME', 'With --repeat, begin no occurrence after this time.'),
      AUTHOR,
      ANNOTATION,
      REQUIRE_COMMENT,
      ...ALERTMANAGER_FLAGS,
    ),
    load: async () => (await import('./add-silence')).addSilence,
  },
  {
    name: 'silence apply',
    args: 'FILE',
    summary: 'Creates, changes, and expires silences to match a YAML file.',
    details:
      'Prints each change. It never touches silences that came from elsewhere. FILE can be - for standard input.',
    sections: singleSection(
      optIn('dry-run', 'Print the changes without making them.'),
      { ...AUTHOR, help: 'Author of the silences. Default: the name in the file.' },
      ...notifierFlags(),
    ),
    load: async () => (await import('./apply-silences')).applySilences,
  },
  {
    name: 'silence run',
    args: 'MATCHER… -- COMMAND…',
    keepsDoubleDash: true,
    summary: 'Silences alerts while a command runs.',
    details:
      "Exits with the command's exit code. If the server is unavailable, the command runs anyway; if the server rejects the silence, it doesn't.",
    sections: singleSection(
      COMMENT,
      {
        ...duration('duration', '5m', 'How long the silence lasts if tocsin is killed and cannot extend it.'),
        short: 'd',
      },
      duration('linger', '2m', 'How long the silence stays after the command has succeeded.'),
      AUTHOR,
      ANNOTATION,
      REQUIRE_COMMENT,
      ...notifierFlags('URL of the notifier or Alertmanager', '10s'),
    ),
    load: async () => (await import('./run-silenced')).runSilenced,
  },
  {
    name: 'silence list',
    aliases: ['silence', 'silence query'],
    summary: 'Lists active and pending silences.',
    details: 'If you give matchers, it lists only the silences that contain them.',
    args: '[MATCHER…]',
    sections: singleSection(
      optIn('expired', 'Show expired silences.'),
      duration('within', null, 'Show only silences that expire within this duration, or with --expired, that did.'),
      text('created-by', 'TEXT', 'Show only silences by this author.'),
      text('id', 'TEXT', 'Show only the silence with this ID.'),
      ...LIST_FLAGS,
      ...ALERTMANAGER_FLAGS,
    ),
    load: async () => (await import('./silences')).querySilences,
  },
  {
    name: 'silence update',
    args: 'ID…',
    summary: 'Updates silences.',
    details: 'An expired silence, or an active one with a new start time, is recreated under a new ID.',
    sections: singleSection(
      COMMENT,
      { ...duration('duration', null, 'New duration, counted from the start time.'), short: 'd' },
      text('start', 'TIME', 'New start time.'),
      END,
      ...LIST_FLAGS,
      ...ALERTMANAGER_FLAGS,
    ),
    load: async () => (await import('./silences')).updateSilences,
  },
  {
    name: 'silence expire',
    args: '[ID… | MATCHER…]',
    summary: 'Expires silences.',
    details:
      "Give IDs, or give --created-by to expire all of that author's silences that contain the matchers. It then prints their IDs, and succeeds even if there are none.",
    sections: singleSection(
      { ...text('created-by', 'TEXT', "Expire this author's active and pending silences."), isCommandLineOnly: true },
      ...ALERTMANAGER_FLAGS,
    ),
    load: async () => (await import('./expire-silences')).expireSilences,
  },
  {
    name: 'silence import',
    args: 'FILE…',
    summary: 'Creates or updates the silences in a file.',
    details:
      'FILE is the output of `silence query --output=json` from tocsin or amtool, or - for standard input. Prints the IDs. Silences that the server does not already have get new IDs.',
    sections: singleSection(...ALERTMANAGER_FLAGS),
    load: async () => (await import('./silences')).importSilences,
  },
];
