import { describe, expect, it, vi } from 'vitest';
import { aNotification, aNotifiedAlert } from '../integration.contract';
import { NotificationFacts } from './notification-facts';
import { type Rendering, renderMessage, type RenderResult } from './rendering';
import type { Templates } from './templates';
import { BROKEN, fakeTemplates } from './testing/fake-templates';

function render<T>(
  make: (rendering: Rendering) => T,
  overrides: Parameters<typeof aNotification>[0] = {},
): RenderResult<T> {
  return renderMessage(aNotificationFacts(overrides), fakeTemplates({ '.Status': 'firing' }), make);
}

function aNotificationFacts(overrides: Parameters<typeof aNotification>[0] = {}): NotificationFacts {
  return new NotificationFacts(aNotification(overrides), 'team', 'http://tocsin.test');
}

const FALLBACK = '[FIRING:1] DiskFull';

const message = (title: string, color: string) => (rendering: Rendering) => ({
  url: rendering.required('http://x.test/{{ .Status }}', 'URL'),
  title: rendering.text(title, 'subject'),
  html: rendering.html(title, 'body'),
  color: rendering.text(color),
  extra: rendering.value({ deep: [color] }),
});

describe('renderMessage', () => {
  it('renders the configured message', () => {
    expect(render(message('is {{ .Status }}', 'red'))).toEqual({
      ok: true,
      fallbackReason: null,
      message: {
        url: 'http://x.test/firing',
        title: 'is firing',
        html: 'is firing',
        color: 'red',
        extra: new Map([['deep', ['red']]]),
      },
    });
  });

  it('renders a fallback message if a template fails, with the other templates', () => {
    const made = render(message('{{ broken }}', 'red'));
    expect(made).toMatchObject({
      ok: true,
      fallbackReason: BROKEN,
      message: { url: 'http://x.test/firing', title: '[FIRING:1] DiskFull', color: 'red' },
    });
    const { html } = (made.ok && made.message) as { html: string };
    expect(html).toContain('firing {alertname=&#34;DiskFull&#34;, instance=&#34;a&#34;}');
    expect(html).toContain('it is broken');
  });

  it('has empty texts for failed templates without fallback', () => {
    expect(render(message('t', '{{ broken }}'))).toMatchObject({ message: { color: '', extra: undefined } });
  });

  it('fails if the template of a required value fails', () => {
    const make = (rendering: Rendering): string => rendering.required('{{ broken }}', 'webhook URL');
    expect(render(make)).toEqual({ ok: false, error: `failed to template webhook URL: ${BROKEN}` });
  });

  it('renders only required values if several attempts did not finish', () => {
    const made = render(message('{{ .Status }}', 'is {{ .Status }}'), { useFallback: true });
    expect(made).toMatchObject({
      fallbackReason: 'several attempts did not finish',
      message: { url: 'http://x.test/firing', title: '[FIRING:1] DiskFull', color: '', extra: undefined },
    });
  });

  const failingTemplates: Templates = {
    of: () => {
      throw new Error('too many alerts');
    },
    once: () => fakeTemplates().once(aNotificationFacts()),
  };

  it.each([
    ['a message without templates', {}, 'title', { fallbackReason: null, message: 'title' }],
    [
      'a message that is a fallback message from the start',
      { useFallback: true as const },
      '{{ .Status }}',
      { message: FALLBACK },
    ],
    [
      'a message with templates, which becomes a fallback message',
      {},
      '{{ .Status }}',
      { fallbackReason: 'cannot create the template data: too many alerts', message: FALLBACK },
    ],
  ])('does not need template data for %s', (_, overrides, title, expected) => {
    const facts = aNotificationFacts(overrides);
    expect(renderMessage(facts, failingTemplates, (rendering) => rendering.text(title, 'subject'))).toMatchObject(
      expected,
    );
  });

  it('creates the template data once', () => {
    const templates = fakeTemplates({ '.Status': 'firing' });
    const of = vi.spyOn(templates, 'of');
    renderMessage(aNotificationFacts(), templates, message('{{ .Status }}', '{{ .Status }}'));
    expect(of).toHaveBeenCalledOnce();
  });

  it('creates a fallback message even if a bug prevents the configured one', () => {
    const make = (rendering: Rendering): string => {
      if (rendering.fallback === null) throw new TypeError('a bug');
      return rendering.text('{{ .Status }}', 'subject');
    };
    expect(render(make)).toMatchObject({ ok: true, message: FALLBACK, fallbackReason: 'a bug' });
  });
});

describe('the fallback message', () => {
  const bodyOf = (alerts: ReturnType<typeof aNotifiedAlert>[]): { subject: string; body: string } => {
    const made = render((rendering) => rendering.text('{{ broken }}', 'subject') + '\n' + rendering.text('', 'body'), {
      alerts,
    });
    const text = made.ok ? made.message : '';
    return { subject: text.split('\n')[0] ?? '', body: text };
  };

  it('lists alerts with their annotations, and the reason', () => {
    expect(bodyOf([aNotifiedAlert(), aNotifiedAlert({ endsAtMs: 1, annotations: {} })]).body).toBe(
      [
        '[FIRING:1] DiskFull',
        'firing {alertname="DiskFull", instance="a"}',
        '  summary: Disk is full',
        'resolved {alertname="DiskFull", instance="a"}',
        '',
        `This is a fallback message, because the configured one failed: ${BROKEN}`,
        'http://tocsin.test/#/alerts?receiver=team&filter=%7Balertname%3D%22DiskFull%22%7D',
      ].join('\n'),
    );
  });

  it('lists at most twenty alerts', () => {
    const { subject, body } = bodyOf(Array.from({ length: 25 }, () => aNotifiedAlert({ endsAtMs: 1 })));
    expect(subject).toBe('[RESOLVED] DiskFull');
    expect(body.match(/^resolved/gm)).toHaveLength(20);
    expect(body).toContain('\nand 5 more\n');
  });
});
