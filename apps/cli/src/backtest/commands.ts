import { notifierFlags } from '../client/client-flags';
import type { Command } from '../command-line/command';
import { singleSection, text } from '../command-line/flag';
import { DATASOURCE_FLAGS, RULE_LANGUAGE_FLAG, RULE_TEMPLATE_FLAGS } from '../options/evaluator-flags';
import { LOCAL_CONFIG_FLAGS, localConfigFlag } from '../options/local-config';
import { periodFlags } from '../options/period-flags';

/** The notifier's URL has no default here, because a backtest also works without a notifier. */
const NOTIFIER_FLAGS = notifierFlags(
  'URL of the notifier with the timeline. Without it, all rules are replayed',
  '2m',
).map((flag) => (flag.name === 'notifier.url' ? { ...flag, default: null } : flag));

export const BACKTEST_COMMANDS: readonly Command[] = [
  {
    name: 'backtest',
    args: '[RULE_FILE…]',
    summary: 'Shows who would have been paged last week, before and after a change to rules or routes.',
    details:
      'Reads every file twice: as given, and under the same relative path in --base. Sends and writes nothing. Exits with 3 if an alert that someone acknowledged would notify no one, with 4 if the result is inconclusive, and with 1 for errors.',
    sections: [
      ...singleSection(
        text('base', 'DIR', 'Directory with the files before the change, such as a checkout of the main branch.'),
        { ...localConfigFlag('The alertmanager.yml.'), default: 'alertmanager.yml' },
        ...LOCAL_CONFIG_FLAGS,
        {
          ...text('prometheus.config.file', 'PATH', 'Take rule files, external labels, and relabeling from this file.'),
          isCommandLineOnly: true,
        },
        RULE_LANGUAGE_FLAG,
        ...RULE_TEMPLATE_FLAGS,
        ...periodFlags('7d'),
        ...NOTIFIER_FLAGS,
      ),
      DATASOURCE_FLAGS,
    ],
    load: async () => (await import('./backtest')).backtest,
  },
];
