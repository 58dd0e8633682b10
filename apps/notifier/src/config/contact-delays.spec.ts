// cspell:ignore aftr
import { runToCompletion } from '@tocsin/common/time/slices';
import { formatFinding } from '@tocsin/config/yaml-document';
import { describe, expect, it } from 'vitest';
import { checkConfig } from './check-config';
import { compileConfig } from './compile-config';
import { createPositionMapper, withFiles } from './config.loader';

const SMTP = 'smtp_smarthost: "mail:25", smtp_from: a@example.com';
const TWILIO = 'twilio_account_sid: AC1, twilio_auth_token_file: token, twilio_from: "+12025550100"';

function check(contacts: string, global = `${SMTP}, ${TWILIO}, pushover_token: app`) {
  const main = `global: {${global}}\nroute: {receiver: alice}\nreceivers: [{name: db}]\n`;
  const added = [{ file: 'oncall.yml', text: `people:\n  alice:\n    contacts: [${contacts}]\n` }];
  const options = { onCallFile: 'oncall.yml', inFile: createPositionMapper(main, added) };
  return runToCompletion(checkConfig(withFiles(main, added), 'fallback', options));
}

describe('the contact methods of a person', () => {
  it('become integrations that keep their own delays', () => {
    const checked = check(
      '{after: 3m, phone: +12025550123}, {ntfy: a}, {pushover: key, after: 1m}, {ntfy: b, after: 30m}',
    );
    if (!checked.ok) throw new Error(JSON.stringify(checked.findings));
    expect(
      compileConfig(checked.file, '').receivers[1]?.integrations.map(({ kind, afterMs }) => [kind, afterMs]),
    ).toEqual([
      ['pushover', 60_000],
      ['ntfy', undefined],
      ['ntfy', 1_800_000],
      ['twilio', 180_000],
    ]);
    expect(checked.lint.map(({ code }) => code)).not.toContain('contact-not-delayed');
  });

  it.each([
    [
      '{phone: "2025550123"}',
      /^oncall.yml:3:24: expected a phone number .* such as '\+12025550123', got "2025550123"$/,
    ],
    ['{phone: "+1234567"}', /:3:24: expected a phone number/],
    ['{phone: "+1234567890123456"}', /:3:24: expected a phone number/],
    ['{phone: "+1 202 555 0123"}', /:3:24: expected a phone number/],
    ['{ntfy: a, after: 1m}', /:3:15: all contacts have "after"/],
    ['{ntfy: a}, {ntfy: b, after: 31m}', /:3:44: after must be at most 30m, got 31m$/],
    ['{ntfy: a}, {ntfy: b, after: 3}', /:3:44: expected a duration such as 3m, got "3"$/],
    ['{ntfy: a}, {ntfy: b, aftr: 3m}', /did you mean "after"/],
    ['{ntfy: a}, {after: 3m}', /expected one of ntfy, pushover, phone/],
  ])('reject %s', (contacts, error) => {
    const checked = check(contacts);
    const errors = checked.ok ? [] : checked.findings.map((finding) => formatFinding('main.yml', finding));
    expect(errors).toEqual([expect.stringMatching(error)]);
  });

  it.each([
    ['{phone: "+12025550123"}', '', /twilio_account_sid, twilio_auth_token .* twilio_from in global$/],
    ['{phone: "+12025550123"}', TWILIO.replace('+1', ''), /^from: expected a phone number/],
    ['{pushover: key}', '', /pushover_token or pushover_token_file in global$/],
  ])('name what %s needs in global', (contacts, global, error) => {
    expect(check(contacts, global)).toMatchObject({ findings: [{ line: 3, message: expect.stringMatching(error) }] });
  });

  it('get a warning if only email comes before a delay', () => {
    const checked = check('{email: a@example.com}, {ntfy: a, after: 1m}, {ntfy: b, after: 2m}');
    const warnings = checked.ok ? checked.lint.filter(({ code }) => code === 'contact-not-delayed') : [];
    expect(warnings).toMatchObject([{ line: 3, column: 57, message: expect.stringContaining('used immediately') }]);
  });
});
