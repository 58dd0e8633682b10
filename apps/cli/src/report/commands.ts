import { notifierFlags } from '../client/client-flags';
import type { Command } from '../command-line/command';
import { singleSection } from '../command-line/flag';
import { periodFlags } from '../options/period-flags';

export const REPORT_COMMANDS: readonly Command[] = [
  {
    name: 'report',
    args: '[MATCHER…]',
    summary: 'Shows who was paged how often, by which alerts, and which rules to change.',
    details:
      'Each MATCHER is name=value, name!=value, name=~regex, or name!~regex. A first argument without an operator is the alert name.',
    sections: singleSection(...periodFlags('28d'), ...notifierFlags('URL of the notifier', '2m')),
    load: async () => (await import('./report')).report,
  },
];
