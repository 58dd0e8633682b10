import { describe, expect, it } from 'vitest';
import { readConfig } from './config.loader';

const MAIN = `
route: { receiver: db, routes: [{ receiver: chat, matchers: [team="chat"] }] }
receivers:
  - { name: db, webhook_configs: [{ url: 'http://db.test' }] }
  - { name: chat, webhook_configs: [{ url: 'http://chat.test', send_resolved: false }] }
time_intervals: [{ name: night, time_intervals: [{ weekdays: [sunday], location: UTC }] }]
`;
const PEOPLE = "people: { alice: { contacts: [{ webhook: 'http://alice.test' }] } }\n";

interface Files {
  readonly main?: string;
  readonly onCall?: string;
  readonly extensions?: string;
}

function read({ main = MAIN, onCall = '', extensions = '' }: Files, ignoresConflicts: boolean) {
  const siblings = new Map([
    ['oncall.yml', PEOPLE + onCall],
    ['extensions.yml', extensions],
  ]);
  return readConfig(main, '.', { matcherMode: 'fallback', siblings, ignoresConflicts });
}

async function readAsServer(files: Files) {
  const loaded = await read(files, true);
  if (!loaded.ok) throw new Error(loaded.findings.map(({ message }) => message).join('\n'));
  return loaded.config;
}

const toPolicy = (name: string, steps: string) => `escalation_policies: { ${name}: { steps: [${steps}] } }`;
const ROTATION =
  'schedules: { main: { location: UTC, rotations: [{ people: [alice], active_time_intervals: [gone] }] } }';

describe('a setting that does not fit alertmanager.yml', () => {
  it.each<[string, Files]>([
    ['no receiver is called "gone"', { onCall: toPolicy('gone', '{ notify: [person: alice] }') }],
    ['no receiver is called "gone"', { onCall: toPolicy('db', '{ notify: [receiver: gone, person: alice] }') }],
    ['undefined time interval "gone" used in rotation', { onCall: ROTATION }],
    ['no receiver is called "gone"', { extensions: 'receivers: [{ name: gone, template_language: handlebars }]' }],
    ['the receiver has no slack_configs', { extensions: 'receivers: [{ name: db, slack_configs: { title: a } }]' }],
    ['no route has receiver "gone"', { extensions: 'routes: [{ receiver: gone, on_muted: close }]' }],
    ['undefined time interval "gone"', { extensions: 'routes: [{ receiver: chat, mute_time_intervals: [gone] }]' }],
    ['is already set', { extensions: 'receivers: [{ name: chat, webhook_configs: { send_resolved: true } }]' }],
  ])('fails a check, and is a warning for a server: %s, %j', async (message, files) => {
    const finding = { message: expect.stringContaining(message) };
    expect(await read(files, false)).toMatchObject({ ok: false, findings: [finding] });
    const config = await readAsServer(files);
    expect(config.lint.filter(({ code }) => code === 'setting-ignored')).toMatchObject([finding]);
    // Commands such as `tocsin routes` read the printed configuration, and they are strict.
    expect(await readConfig(await config.printed(), '.', { matcherMode: 'fallback' })).toMatchObject({ ok: true });
  });

  it('gives the time of a step without recipients to the next step', async () => {
    const steps = `{ notify: [receiver: gone] }, { after: 5m, notify: [receiver: gone] },
      { after: 10m, notify: [person: alice] }, { after: 20m, notify: [receiver: chat, receiver: gone] }`;
    const { escalationPolicies } = await readAsServer({ onCall: toPolicy('db', steps) });
    expect(escalationPolicies.get('db')?.steps).toMatchObject([
      { afterMs: 0, people: ['alice'], receivers: [] },
      { afterMs: 1_200_000, people: [], receivers: ['chat'] },
    ]);
  });

  it('leaves a receiver without a policy if no step remains', async () => {
    const { escalationPolicies } = await readAsServer({ onCall: toPolicy('db', '{ notify: [receiver: gone] }') });
    expect(escalationPolicies.size).toBe(0);
  });

  it('never mutes a route because of a missing time interval', async () => {
    const extensions =
      'routes: [{ receiver: chat, active_time_intervals: [night, gone], mute_time_intervals: [night, gone] }]';
    const { routes } = await readAsServer({ extensions });
    expect(routes.root.children).toMatchObject([{ activeTimeIntervals: [], muteTimeIntervals: ['night'] }]);
  });
});

describe('a mistake within one file', () => {
  it.each<[string, Files]>([
    ['no person is called "bob"', { onCall: toPolicy('db', '{ notify: [person: bob] }') }],
    ['undefined receiver "gone"', { main: MAIN.replace('receiver: chat', 'receiver: gone') }],
    ['undefined time interval "gone"', { main: MAIN.replace('matchers:', 'mute_time_intervals: [gone], matchers:') }],
  ])('is an error for a server, too: %s', async (message, files) => {
    expect(await read(files, true)).toMatchObject({
      ok: false,
      findings: [{ message: expect.stringContaining(message) }],
    });
  });
});
