// cspell:ignore alise oncal peple
import { runToCompletion } from '@tocsin/common/time/slices';
import { formatFinding } from '@tocsin/config/yaml-document';
import { describe, expect, it } from 'vitest';
import { checkConfig } from './check-config';
import { compileConfig } from './compile-config';
import { createPositionMapper, withFiles } from './config.loader';
import type { NotifierConfig } from './notifier-config';

const MAIN = `global:
  smtp_smarthost: mail.example.com:25
  smtp_from: tocsin@example.com
route: {receiver: db-oncall}
receivers:
- name: db-oncall
- name: db-slack
  email_configs: [{to: db@example.com}, {to: ticket@example.com, send_resolved: false}]
`;

function read(onCall: string, extensions = '---\n# none') {
  const added = [
    { file: 'tocsin.yml', text: extensions },
    { file: 'oncall.yml', text: onCall },
  ];
  const text = withFiles(MAIN, added);
  const inFile = createPositionMapper(MAIN, added);
  return {
    text,
    checked: runToCompletion(
      checkConfig(text, 'fallback', { extensionsFile: 'tocsin.yml', onCallFile: 'oncall.yml', inFile }),
    ),
  };
}

function errorsOf(onCall: string, extensions?: string): string[] {
  const { checked } = read(onCall, extensions);
  return checked.ok ? [] : checked.findings.map((finding) => formatFinding('main.yml', finding));
}

function configOf(onCall: string, extensions?: string): NotifierConfig {
  const { text, checked } = read(onCall, extensions);
  if (!checked.ok) throw new Error(errorsOf(onCall, extensions).join('\n'));
  return compileConfig(checked.file, text, checked.lint);
}

/** A policy with one step. */
const notifying = (notify: string, more = ''): string =>
  `escalation_policies:\n  db-oncall:\n    steps: [{notify: [${notify}]}]\n${more}`;

const FILE = `---
# Who is woken.
people:
  alice: {contacts: [{email: alice@example.com}, {webhook: "http://alice.example/"}]}
  bob: {contacts: [{email: bob@example.com}, {email: bob@home.example}]}
escalation_policies:
  db-oncall:
    steps:
    - {notify: [person: alice]}
    - {after: 10m, notify: [person: bob, receiver: db-slack]}
    - {after: 15m, notify: [schedule: db]}
    repeat: 1
    acknowledge_timeout: 2h
schedules:
  db:
    location: Europe/Berlin
    rotations: [{people: [alice, bob], start: 2026-01-05 09:00}]
    overrides: [{person: bob, start: 2026-01-06 09:00, end: 2026-01-06 17:30}]
buttons:
  slack: {secret_file: /run/secrets/slack}
  telegram: {secret: a_1-B}
`;

describe('the on-call file', () => {
  it('makes each person a receiver with an integration for each contact', () => {
    const config = configOf(FILE);
    expect(config.people).toEqual(['alice', 'bob']);
    const people = config.receivers.slice(2);
    expect(
      people.map(({ name, integrations }) => [name, integrations.map(({ kind, index }) => `${kind} ${index}`)]),
    ).toEqual([
      ['alice', ['email 0', 'webhook 0']],
      ['bob', ['email 0', 'email 1']],
    ]);
    expect(people[1]?.integrations[1]?.config).toMatchObject({
      to: 'bob@home.example',
      sendResolved: true,
      smarthost: 'mail.example.com:25',
    });
  });

  it('may list a person who only substitutes for others, whereas an unused receiver gets a warning', () => {
    const substitute = 'carol: {contacts: [{email: carol@example.com}]}';
    const { lint } = configOf(
      FILE.replace(', receiver: db-slack', '').replace('people:\n', `people:\n  ${substitute}\n`),
    );
    expect(lint.filter(({ code }) => code === 'receiver-unused').map(({ message }) => message)).toEqual([
      'no route or escalation policy uses receiver "db-slack"',
    ]);
  });

  it('says when each receiver of a policy is notified', () => {
    const { escalationPolicies } = configOf(FILE);
    expect([...escalationPolicies.keys()]).toEqual(['db-oncall']);
    const policy = escalationPolicies.get('db-oncall');
    expect(policy?.acknowledgeTimeoutMs).toBe(7_200_000);
    expect(
      policy?.rounds.map((step) => [
        step.afterMs,
        ...step.people,
        ...step.receivers,
        ...step.schedules.map(({ name }) => name),
      ]),
    ).toEqual([
      [0, 'alice'],
      [600_000, 'bob', 'db-slack'],
      [900_000, 'db'],
      [1_200_000, 'alice'],
      [1_800_000, 'bob', 'db-slack'],
      [2_100_000, 'db'],
    ]);
  });

  it('lets the receivers of its steps get resolved notifications, unless they opt out', () => {
    const sendResolved = (onCall: string) =>
      configOf(onCall).receivers[1]?.integrations.map(({ config }) => config.sendResolved);
    expect(sendResolved(FILE)).toEqual([true, false]);
    expect(sendResolved('')).toEqual([false, false]);
  });

  it('can be empty, and the extensions can add settings to its people', () => {
    expect(configOf('').escalationPolicies.size).toBe(0);
    const extensions = '---\nreceivers: [{name: bob, email_configs: {delivery: {timeout: 3s}}}]';
    const [, bob] = configOf(FILE, extensions).receivers.slice(2);
    expect(bob?.integrations[0]?.config.limits.attemptTimeoutMs).toBe(3_000);
  });

  it('leaves only the names of people in the configuration for the clients of Alertmanager', async () => {
    const original = await configOf(FILE).original();
    expect(original).toContain('- name: alice\n- name: bob\n');
    expect(original).not.toMatch(/escalation_policies|schedules|buttons|_token/);
  });

  it('is part of the configuration that the status API shows, which can be read again', async () => {
    const shown = await configOf(FILE).printed();
    const checked = runToCompletion(checkConfig(shown, 'fallback'));
    if (!checked.ok) throw new Error(checked.findings.map((finding) => formatFinding('shown', finding)).join('\n'));
    const again = compileConfig(checked.file, shown);
    expect(again.escalationPolicies).toEqual(configOf(FILE).escalationPolicies);
    expect(again.schedules).toEqual(configOf(FILE).schedules);
    expect(shown).not.toContain('a_1-B');
    expect(Object.keys(again.buttons)).toEqual(['slack', 'telegram']);
  });

  it('shows how button presses arrive, without the app-level token', async () => {
    const shown = await configOf('buttons: {slack: {app_level_token: xapp-1}, telegram: {polling: true}}').printed();
    expect(shown).toContain('buttons:\n  slack:\n    app_level_token: <secret>\n  telegram:\n    polling: true\n');
  });

  it('reports all errors in one run', () => {
    const onCall = `people:
  alice: {contacts: [{mail: a}, {email: a@b.example}]}
escalation_policies:
  db-oncal:
    steps:
    - {notify: [person: alise]}
    - {notify: [person: alice]}
`;
    expect(errorsOf(onCall).map((error) => error.replace(/^oncall.yml:(\d+):.*/, '$1'))).toEqual(['2', '4', '6', '7']);
  });

  it('may have empty documents, but only one with content', () => {
    for (const text of [`${FILE}---\n`, `${FILE}...\n--- # end\n`, `---\n${FILE}`]) {
      expect(configOf(text, '---\n# none\n---\n').people).toEqual(['alice', 'bob']);
    }
    const error = 'only one document of this file is read: remove the line "---" above, and write each key once';
    expect(errorsOf('people: {}\n---\nescalation_policies: {}', 'global: {}\n---\nroutes: []')).toEqual([
      `tocsin.yml:3:1: ${error}`,
      `oncall.yml:3:1: ${error}`,
    ]);
  });

  it('uses the receivers of policies, so lint does not report them as unused', () => {
    expect(configOf(FILE).lint).toEqual([]);
    const { lint } = configOf('people: {carol: {contacts: [{email: c@example.com}]}}');
    expect(lint.map(({ message }) => message)).toContain('no route uses receiver "carol"');
  });

  it.each([
    [
      'people: {db-slack: {contacts: [{email: a@b.example}]}}',
      '1:10: a receiver is called "db-slack", too: people and receivers need different names',
    ],
    ['people: {alice: {contacts: []}}', '1:28: expected at least one contact'],
    ['people: {alice: {contacts: [{mail: a}]}}', '1:29: unknown contact "mail", did you mean "email"?'],
    [
      'people: {alice: {contacts: [{email: a, webhook: b}]}}',
      '1:29: a contact has one address: write "- email: …" and "- webhook: …"',
    ],
    ['people: {alice: {contacts: [{email: }]}}', '1:30: the address is missing'],
    ['people: {alice: {contacts: [{telegram: "@alice"}]}}', '1:40: expected a whole number, got "@alice"'],
    [
      'people: {alice: {contacts: [{telegram: 17}]}}',
      '1:29: missing bot_token or bot_token_file on telegram_config: contacts of this kind need telegram_bot_token in global',
    ],
    [
      'people: {alice: {contacts: [{telegram: 0}, {email: 5}]}}',
      '1:40: expected the ID of a chat, got 0',
      '1:52: no email can be sent to "5": write an address such as alice@example.com',
    ],
    [
      notifying('person: db-slack, receiver: alice', 'people: {alice: {contacts: [{email: a@b.example}]}}'),
      '3:31: "db-slack" is a receiver: write "receiver: db-slack"',
      '3:51: "alice" is a person: write "person: alice"',
    ],
    [notifying('receiver: db-slack', '    repeat: 1.5'), '4:13: expected a whole number from 0, got 1.5'],
    [
      'people: {alice: {contacts: [{slack: "#db"}]}}',
      '1:29: no Slack API URL nor App token set either inline or in a file: contacts of this kind need slack_app_token in global. If global has slack_api_url, move that into the api_url of each entry of slack_configs',
    ],
    ['people: {alice: {contacts: [{webhook: alice.example}]}}', '1:39: invalid URL: unsupported scheme "" for URL'],
    [
      notifying('person: alise', 'people: {alice: {contacts: [{email: a@b.example}]}}'),
      '3:31: no person is called "alise", did you mean "alice"?',
    ],
    [notifying('receiver: db_slack'), '3:33: no receiver is called "db_slack", did you mean "db-slack"?'],
    [
      notifying('alice'),
      '3:23: expected a person, schedule or receiver: write "person: alice", "schedule: alice" or "receiver: alice"',
    ],
    [
      'escalation_policies: {db-oncall: {steps: [{notify: alice}]}}',
      '1:52: expected a person, schedule or receiver: write "[person: alice]", "[schedule: alice]" or "[receiver: alice]"',
    ],
    [notifying('schedule: db'), '3:33: no schedule is called "db"'],
    [notifying('{}'), '3:23: expected one person, schedule or receiver, such as "person: alice"'],
    [
      notifying('{person: alice, receiver: db-slack}', 'people: {alice: {contacts: [{email: a@b.example}]}}'),
      '3:23: expected one person, schedule or receiver, such as "person: alice"',
    ],
    [notifying(''), '3:22: the step notifies no one'],
    [
      'escalation_policies: {db-on-call: {steps: [{notify: [receiver: db-slack]}]}}',
      '1:23: no receiver is called "db-on-call", did you mean "db-oncall"?',
    ],
    ['escalation_policies: {db-oncall: {steps: []}}', '1:42: the policy has no steps'],
    [
      'escalation_policies:\n  db-oncall:\n    steps:\n    - {after: 10m, notify: [receiver: db-slack]}\n    - {after: 5m, notify: [receiver: db-slack]}',
      '5:15: "after" counts from the start of the escalation: it must be longer than 10m, that of the step before',
    ],
    [notifying('receiver: db-slack', '    repeat: 1000'), '4:13: expected at most 100'],
    [notifying('receiver: db-slack', '    repeat_after: 0s'), '4:19: must be longer than 0s'],
    [
      'schedules: {db: {rotations: [{people: [alise, db-slack], start: 2026-01-05}]}}',
      '1:40: no person is called "alise"',
      '1:47: "db-slack" is a receiver: schedules consist of people',
    ],
    [
      'people: {alice: {contacts: [{email: a@b.example}]}}\nschedules: {db: {rotations: [{people: [alice], active_time_intervals: [nights]}]}}',
      '2:72: undefined time interval "nights" used in rotation',
    ],
    ...['{}', '{secret: a, secret_file: b}', '{secret: a, app_level_token_file: b}'].map((slack) => [
      `buttons: {slack: ${slack}}`,
      '1:18: expected one of app_level_token, app_level_token_file, secret, and secret_file',
    ]),
    ...['{polling: false}', '{polling: true, secret: a}'].map((telegram) => [
      `buttons: {telegram: ${telegram}}`,
      '1:21: expected one of "polling: true", secret, and secret_file',
    ]),
    ['buttons: {telegram: {secret: a b}}', '1:30: Telegram accepts up to 256 letters, digits, - and _'],
    ['buttons: {discord: {secret: a}}', '1:11: unknown field "discord", expected slack, telegram'],
    ['peple: {}', '1:1: unknown field "peple", did you mean "people"?'],
  ])('rejects %j with its position', (onCall, ...errors) => {
    expect(errorsOf(onCall)).toEqual(errors.map((error) => `oncall.yml:${error}`));
  });

  it('is not blamed for settings of ntfy in the extensions', () => {
    const onCall = 'people: {bob: {contacts: [{ntfy: a}]}}';
    expect(errorsOf(onCall, 'global:\n  ntfy_api_url: http://ntfy.example/a')).toEqual([
      'tocsin.yml:2:17: the URL of an ntfy server has no path: set the topic separately',
    ]);
    expect(errorsOf(onCall, 'global: {ntfy_token: a, ntfy_token_file: b}')).toEqual([
      'tocsin.yml:1:42: at most one of ntfy_token & ntfy_token_file must be configured',
    ]);
  });

  it('rejects Slack contacts that only an incoming webhook could notify', () => {
    const onCall = 'people: {bob: {contacts: [{slack: U024BE7LH}]}}';
    const withGlobal = (settings: string) => errorsOf(onCall, `global: {${settings}}`);
    expect(withGlobal('slack_api_url: "http://slack.example/a"')).toEqual([
      'oncall.yml:1:27: an incoming webhook of Slack ignores the channel: contacts of this kind need slack_app_token in global. If global has slack_api_url, move that into the api_url of each entry of slack_configs',
    ]);
    expect(withGlobal('slack_app_token: xoxb-1')).toEqual([]);
  });
});
