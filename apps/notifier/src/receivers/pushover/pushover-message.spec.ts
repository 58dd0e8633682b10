import { describe, expect, it } from 'vitest';
import type { Notification } from '../../notifications/integration';
import { aNotifiedAlert } from '../../notifications/integration.contract';
import type { Templates } from '../templates/templates';
import { fakeTemplates } from '../templates/testing/fake-templates';
import { configOf, rendered } from '../testing/built-integration';
import { pushoverParameters } from './pushover-message';

const keys = { token: 'T', user: 'U' };
type Rest = [notification?: Partial<Notification>, templates?: Templates];
const parametersOf = (own: object, ...rest: Rest): object =>
  rendered(
    (rendering) => pushoverParameters(configOf('pushover', { token: 't', user_key: 'u', ...own }), keys, rendering),
    ...rest,
  );

const DEFAULTS = {
  token: 'T',
  user: 'U',
  title: 'pushover.default.title',
  message: 'pushover.default.message',
  url: 'pushover.default.url',
  url_title: '',
  priority: '2',
  retry: '60',
  expire: '3600',
  device: '',
  sound: '',
};

describe('pushoverParameters', () => {
  it('has these parameters by default', () => {
    const own = { priority: '{{ priority }}' };
    expect(parametersOf(own, {}, fakeTemplates({ priority: '2' }))).toEqual(DEFAULTS);
  });

  it('names the link that acknowledges, unless it has a title', () => {
    const links = { acknowledge: 'http://tocsin.test/a/1', silence: 'http://tocsin.test/a/2' };
    const titleOf = (own: object) => parametersOf({ url: links.acknowledge, ...own }, { links });
    expect(titleOf({})).toMatchObject({ url: links.acknowledge, url_title: 'Acknowledge' });
    expect(titleOf({ url_title: 'x' })).toMatchObject({ url_title: 'x' });
    expect(titleOf({ url: 'http://x.test' })).toMatchObject({ url_title: '' });
  });

  it('contains all settings', () => {
    const own = {
      title: 't',
      message: ' m ',
      url: 'http://x.test',
      url_title: 'x',
      device: 'd',
      sound: 's',
      priority: '1',
      retry: '1m30s500ms',
      expire: '2h',
      ttl: '1m1s',
      monospace: true,
    };
    expect(parametersOf(own)).toEqual({
      ...DEFAULTS,
      title: 't',
      message: 'm',
      url: 'http://x.test',
      url_title: 'x',
      device: 'd',
      sound: 's',
      priority: '1',
      retry: '90',
      expire: '7200',
      ttl: '61',
      monospace: '1',
    });
  });

  it('omits a ttl of less than a second', () => {
    expect(parametersOf({ ttl: '900ms' })).not.toHaveProperty('ttl');
  });

  it('renders the message as HTML with `html`', () => {
    const templates: Templates = {
      ...fakeTemplates(),
      of: () => ({ text: (text) => ({ ok: true, text }), html: (text) => ({ ok: true, text: `html:${text}` }) }),
    };
    expect(
      parametersOf({ html: true, message: '{{ x }}', title: '{{ x }}', priority: '0' }, {}, templates),
    ).toMatchObject({
      html: '1',
      message: 'html:{{ x }}',
      title: '{{ x }}',
    });
  });

  it('truncates texts to the limits of Pushover', () => {
    const huge = `${'😀'.repeat(5_000)}`;
    const own = { title: '{{ huge }}', message: '{{ huge }}', url: '{{ huge }}' };
    expect(parametersOf(own, {}, fakeTemplates({ huge }))).toMatchObject({
      title: `${'😀'.repeat(249)}…`,
      message: `${'😀'.repeat(1_023)}…`,
      url: `${'😀'.repeat(511)}…`,
    });
  });

  it('is a fallback message instead of truncated HTML', () => {
    const own = { html: true, message: '{{ huge }}' };
    const fits = 'b'.repeat(1_024);
    expect(parametersOf(own, {}, fakeTemplates({ huge: fits }))).toMatchObject({ html: '1', message: fits });
    const fallback = parametersOf(own, {}, fakeTemplates({ huge: `<b>${fits}</b>` }));
    expect(fallback).toMatchObject({
      message: expect.stringMatching(/^firing \{alertname="DiskFull"[^]*the message is too long for Pushover/),
    });
    expect(fallback).not.toHaveProperty('html');
  });

  it('has a fallback message without HTML if the HTML would be too long', () => {
    const alerts = [aNotifiedAlert({ annotations: { summary: '"'.repeat(900) } })];
    const fallback = parametersOf({ html: true, message: '{{ broken }}' }, { alerts });
    expect(fallback).toMatchObject({ message: expect.stringContaining('alertname="DiskFull"') });
    expect(fallback).not.toHaveProperty('html');
  });

  it('has only values that Pushover accepts', () => {
    const own = { priority: '{{ priority }}', retry: '5s', expire: '5h', url_title: '{{ huge }}' };
    const templates = fakeTemplates({ priority: 'high', huge: 'x'.repeat(200) });
    expect(parametersOf(own, {}, templates)).toMatchObject({
      ...{ priority: '2', retry: '30', expire: '10800', url_title: `${'x'.repeat(99)}…` },
    });
  });

  it('has a message even if it is empty', () => {
    expect(parametersOf({ message: ' \n' })).toMatchObject({ message: '(no details)' });
  });

  it.each([
    ['2', {}],
    ['0', { alerts: [aNotifiedAlert({ endsAtMs: 1 })] }],
  ])('is a fallback message with priority %s if a template fails', (priority, notification) => {
    const own = { priority: '{{ broken }}', sound: '{{ broken }}' };
    expect(parametersOf(own, notification)).toMatchObject({
      title: expect.stringContaining('DiskFull'),
      message: expect.stringMatching(/DiskFull.*it is broken/s),
      url: 'pushover.default.url',
      priority,
      sound: '',
    });
  });

  it('has an HTML fallback message with `html`', () => {
    expect(parametersOf({ html: true, message: '{{ broken }}' })).toMatchObject({
      html: '1',
      message: expect.stringContaining('alertname=&#34;DiskFull&#34;'),
    });
  });
});
