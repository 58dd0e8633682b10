import { ALERTMANAGER_FLAGS } from '../client/client-flags';
import type { Command } from '../command-line/command';
import { duration, type Flag, optIn, optOut, singleSection, text, texts } from '../command-line/flag';
import { outputFlag } from '../command-line/text-output';

const LIST_FLAGS: readonly Flag[] = [{ ...optIn('quiet', 'Print ids only.'), short: 'q' }, outputFlag('table')];

const COMMENT: Flag = { ...text('comment', 'TEXT', 'Why the alerts are silenced.'), short: 'c' };

const END = text('end', 'TIME', 'End time, RFC 3339, instead of --duration.');

const QUERY: Omit<Command, 'name' | 'summary'> = {
  args: '[MATCHER…]',
  sections: singleSection(
    optIn('expired', 'Show expired silences.'),
    duration('within', null, 'Only silences expiring (with --expired: expired) within this duration.'),
    text('created-by', 'TEXT', 'Only silences of this author.'),
    text('id', 'TEXT', 'Only the silence with this id.'),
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
      'MATCHER: name=value, name!=value, name=~regex or name!~regex. A first argument without an operator is the alertname. Prints the id.',
    sections: singleSection(
      COMMENT,
      { ...duration('duration', '1h', 'Duration.'), short: 'd' },
      text('start', 'TIME', 'Start time, RFC 3339. Default: now.'),
      END,
      { ...text('author', 'TEXT', 'Author. Default: the user of the system.'), short: 'a' },
      texts('annotation', 'NAME=VALUE', 'Annotation of the silence.'),
      optOut('require-comment', 'Fail without --comment.'),
      ...ALERTMANAGER_FLAGS,
    ),
    load: async () => (await import('./silences')).addSilence,
  },
  {
    ...QUERY,
    name: 'silence query',
    summary: 'Lists active and pending silences.',
    details: 'MATCHER: only silences that contain this matcher.',
  },
  {
    name: 'silence update',
    args: 'ID…',
    summary: 'Updates silences.',
    details: 'An expired silence, or an active one with a new start time, is recreated under a new ID.',
    sections: singleSection(
      COMMENT,
      { ...duration('duration', null, 'New duration, counted from the start time.'), short: 'd' },
      text('start', 'TIME', 'Start time, RFC 3339.'),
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
      'FILE: output of `silence query --output=json` of tocsin or amtool; - for the standard input. Prints the ids. Silences that the server does not have get new ids.',
    sections: singleSection(...ALERTMANAGER_FLAGS),
    load: async () => (await import('./silences')).importSilences,
  },
  {
    ...QUERY,
    name: 'silence',
    summary: 'Same as `silence query`.',
    details: 'Except that an alertname must be written alertname=NAME, because a word alone is read as a command.',
  },
];
