import { ALERTMANAGER_FLAGS } from '../client/client-flags';
import type { Command } from '../command-line/command';
import { duration, type Flag, optIn, optOut, singleSection, text, texts } from '../command-line/flag';
import { outputFlag } from '../command-line/text-output';

const LIST_FLAGS: readonly Flag[] = [{ ...optIn('quiet', 'Print only the IDs.'), short: 'q' }, outputFlag('table')];

const COMMENT: Flag = { ...text('comment', 'TEXT', 'Why the alerts are silenced.'), short: 'c' };

const END = text('end', 'TIME', 'When the silence expires, in RFC 3339 format. Overrides --duration.');

const QUERY: Omit<Command, 'name' | 'summary'> = {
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
};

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
      text('start', 'TIME', 'When the silence starts, in RFC 3339 format. Default: now.'),
      END,
      { ...text('author', 'TEXT', 'Author of the silence. Default: your user name.'), short: 'a' },
      texts('annotation', 'NAME=VALUE', 'Add an annotation to the silence.'),
      optOut('require-comment', 'Fail without --comment.'),
      ...ALERTMANAGER_FLAGS,
    ),
    load: async () => (await import('./silences')).addSilence,
  },
  {
    ...QUERY,
    name: 'silence query',
    summary: 'Lists active and pending silences.',
    details: 'If you give matchers, it lists only the silences that contain them.',
  },
  {
    name: 'silence update',
    args: 'ID…',
    summary: 'Updates silences.',
    details: 'An expired silence, or an active one with a new start time, is recreated under a new ID.',
    sections: singleSection(
      COMMENT,
      { ...duration('duration', null, 'New duration, counted from the start time.'), short: 'd' },
      text('start', 'TIME', 'New start time, in RFC 3339 format.'),
      END,
      ...LIST_FLAGS,
      ...ALERTMANAGER_FLAGS,
    ),
    load: async () => (await import('./silences')).updateSilences,
  },
  {
    name: 'silence expire',
    args: 'ID…',
    summary: 'Expires silences.',
    sections: singleSection(...ALERTMANAGER_FLAGS),
    load: async () => (await import('./silences')).expireSilences,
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
  {
    ...QUERY,
    name: 'silence',
    summary: 'Same as `silence query`.',
    details: 'To filter by alert name, write alertname=NAME, because a single word is read as a subcommand.',
  },
];
