import type { AddedOverride, NewOverride } from '@tocsin/api/overrides';
import type { Schedules } from '@tocsin/api/receivers';
import type { NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import type { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';
import type { WebhookSink } from '../../support/webhook-sink';
import type { ClockedNotifier } from './clocked-notifier';
import { NotifierRun } from './notifier-run';

export const SHIFT_CONFIG = `
route: { receiver: db, group_by: [alertname], group_wait: 0s, group_interval: 30m, repeat_interval: 24h }
receivers: [{ name: db }]
`;

export const DB_POLICY = 'escalation_policies: { db: { steps: [{ notify: [schedule: db] }] } }';

/** Returns the section `people` of an on-call file. Each person has a webhook below `url`. */
export function formatPeople(url: string, names = ['alice', 'bob', 'carol', 'dave']): string {
  return `people:\n${names.map((name) => `  ${name}: { contacts: [{ webhook: '${url}${name}' }] }\n`).join('')}`;
}

/** Returns the messages about shifts that the sink has accepted, such as `bob: You are on call for db.`. */
export function listShiftMessages(sink: WebhookSink): string[] {
  return sink.accepted.flatMap(({ path, body }) => {
    const { commonAnnotations } = body as { commonAnnotations?: { description?: string } };
    const isShiftMessage = body.groupLabels['alertname']?.startsWith('Tocsin') === true;
    return isShiftMessage ? [`${path.slice(1)}: ${commonAnnotations?.description}`] : [];
  });
}

/** A notifier with an on-call file in simulated time, which starts at 12:00 UTC on Monday, January 5, 2026. */
export class ShiftRun {
  readonly notifier: ClockedNotifier;
  readonly sink: WebhookSink;

  private constructor(
    readonly run: NotifierRun,
    private readonly directory: TempDirectory,
  ) {
    this.notifier = run.notifier;
    this.sink = run.sink;
  }

  /** `sections` is the on-call file without its people, who are alice, bob, carol, and dave. */
  static async start(started: Started, sections: string, options: Partial<NotifierOptions> = {}): Promise<ShiftRun> {
    const directory = await started.add(new TempDirectory());
    const writeFiles = (url: string): string => {
      directory.write('oncall.yml', formatPeople(url) + sections);
      return SHIFT_CONFIG;
    };
    const run = await NotifierRun.start(started, writeFiles, { ...options, onCallFile: directory.file('oncall.yml') });
    return new ShiftRun(run, directory);
  }

  /** Replaces the on-call file without reloading it. */
  write(sections: string, people = formatPeople(this.sink.url)): void {
    this.directory.write('oncall.yml', people + sections);
  }

  async reload(sections: string, people?: string): Promise<void> {
    this.write(sections, people);
    const result = await this.notifier.reload(SHIFT_CONFIG);
    if (!result.ok) throw new Error(result.error);
  }

  /** Adds an override, by default in the name of the person who goes on call. */
  async add(override: Partial<NewOverride>): Promise<AddedOverride> {
    const body = { by: override.person, ...override };
    return (await this.notifier.request('POST', '/api/tocsin/v1/overrides', body)) as AddedOverride;
  }

  /** Returns the shifts of a schedule, such as `01-05T12:00 alice`. A star marks those from a live override. */
  async listShifts(query = '', schedule = 'db'): Promise<string[]> {
    const { schedules } = (await this.notifier.request('GET', `/api/tocsin/v1/schedules?${query}`)) as Schedules;
    const shifts = schedules.find(({ name }) => name === schedule)?.shifts ?? [];
    return shifts.map(({ from, person, override }) => `${from.slice(5, 16)} ${person}${override ? '*' : ''}`);
  }

  /** Waits until at least `count` messages about shifts have arrived, and returns all of them. */
  async waitForMessages(count: number): Promise<string[]> {
    await waitFor(`${count} messages about shifts`, () => listShiftMessages(this.sink).length >= count);
    return listShiftMessages(this.sink);
  }
}
