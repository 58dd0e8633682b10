import type { TextMap } from '@tocsin/go/maps';

/** The commands of one task, as `tocsin --help` lists them. */
interface Task {
  readonly title: string;
  /** A summary of one line for each first word of a command. */
  readonly summaries: TextMap;
}

/** The overview in `tocsin --help`. A test checks that it has every command. */
export const TASKS: readonly Task[] = [
  {
    title: 'Try Tocsin',
    summaries: {
      quickstart: 'Run with example files, and print the notifications (the default)',
      demo: 'Explore the web UI with a day of made-up alerts',
      shadow: 'Compare Tocsin with a running Alertmanager, without sending anything',
    },
  },
  {
    title: 'Run and operate',
    summaries: {
      standalone: 'Run the evaluator and the notifier in one process',
      notifier: 'Run the Alertmanager-compatible notifier (the default with only flags)',
      evaluator: 'Run the evaluator of Prometheus rules',
      status: 'Check that monitoring works',
      reload: 'Reload the configuration, and print its errors',
      backup: 'Save the state to a file',
      restore: 'Restore the state from a backup',
      version: 'Show the version',
    },
  },
  {
    title: 'Respond to alerts',
    summaries: {
      alert: 'List or post alerts',
      explain: 'Explain who was notified of an alert, or why no one was',
      ack: 'Acknowledge alerts',
      unack: 'Unacknowledge alerts',
      reassign: 'Page someone else for alerts',
      silence: 'List, add, and expire silences',
      timeline: 'Show the history of alerts and notifications',
      'failed-notifications': 'List, retry, or dismiss failed notifications',
    },
  },
  {
    title: 'Manage on-call',
    summaries: {
      oncall: 'Show who is on call',
      override: 'Put someone else on call for a while',
      report: 'Show who was paged how often, and by which alerts',
    },
  },
  {
    title: 'Check and test changes',
    summaries: {
      check: 'Check configuration files, rules, or a schedule',
      test: 'Run unit tests for rules or routes',
      backtest: 'Show how a change would have affected past pages',
      simulate: 'Show the notifications that a scenario would cause',
      rules: 'List, try, or replay rules',
      receivers: 'List receivers, or send a test notification',
      template: 'Render a notification template',
      'webhook-printer': 'Print the webhooks that it receives',
    },
  },
  {
    title: 'Control access',
    summaries: {
      'set-password': "Set a user's password",
      token: 'Create a token for a program',
      links: 'Revoke the links in earlier notifications',
      audit: 'Show who changed what',
    },
  },
];
