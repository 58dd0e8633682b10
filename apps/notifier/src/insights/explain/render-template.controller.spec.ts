import { Module } from '@nestjs/common';
import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpServer } from '@tocsin/http/server/http-server';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { aNotifierConfig } from '../../app/testing/a-config';
import type { ActiveConfig } from '../../config/active-config';
import type { ServerUrls } from '../../addresses/server-urls';
import { PreviewClient } from './preview.client';
import { RenderTemplateController } from './preview.controller';
import { RenderTemplateService } from './templates/render-template.service';

const nowMs = Date.UTC(2026, 0, 5, 12);
const own = { path: 'own.tmpl', name: 'own.tmpl', text: '{{ define "own" }}own {{ .Receiver }}{{ end }}', at: 0 };
const receivers = [
  { name: 'team', labels: { name: 'team' }, templateLanguage: 'go' as const, integrations: [] },
  { name: 'hbs', labels: { name: 'hbs' }, templateLanguage: 'handlebars' as const, integrations: [] },
];
const config = aNotifierConfig({ receivers, templateFiles: [own] });
const active = { config } as ActiveConfig;
const preview = new PreviewClient(active, { matcherMode: 'fallback', log: nullLog });
const urls = { external: 'http://tocsin.test' } as ServerUrls;
const service = new RenderTemplateService(active, preview, urls, new FakeClock(nowMs));

@Module({
  controllers: [RenderTemplateController],
  providers: [{ provide: RenderTemplateService, useValue: service }],
})
class TestModule {}

let server: HttpServer;
let url: string;
beforeAll(async () => {
  server = await HttpServer.create({ module: TestModule, log: nullLog });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  url = `http://127.0.0.1:${port}/api/tocsin/v1/templates/render`;
});
afterAll(() => Promise.all([server.close(), preview.close()]));

const post = async (body: unknown) => {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) });
  return { status: response.status, text: await response.text() };
};

const labels = { alertname: 'DiskFull', instance: 'a' };
const alerts = [{ labels, annotations: { summary: 'full <b>' } }];

describe('POST /api/tocsin/v1/templates/render', () => {
  it.each([
    ['an example group by default', { template: '{{ .Status }} {{ len .Alerts }}' }, 'firing 2'],
    ['templates of the configuration', { template: '{{ template "own" . }}', receiver: 'team' }, 'own team'],
    ['built-in templates', { template: '{{ template "__subject" . }}', alerts }, '[FIRING:1] DiskFull a '],
    [
      'alerts of the request',
      { template: '{{ .CommonAnnotations.summary }} {{ .ExternalURL }}', alerts },
      'full <b> http://tocsin.test',
    ],
    ['HTML', { template: '<p>{{ .CommonAnnotations.summary }}</p>', type: 'html', alerts }, '<p>full &lt;b&gt;</p>'],
    ['group labels of the request', { template: '{{ .GroupLabels }}', alerts, groupLabels: { a: 'b' } }, 'a=b'],
    [
      'the reason of the request',
      { template: '{{ .NotificationReason }}', alerts, reason: 'muted by me' },
      'muted by me',
    ],
    [
      'resolved alerts',
      {
        template:
          '{{ range .Alerts }}{{ .Status }} {{ .StartsAt.Unix }} {{ .EndsAt.Unix }} {{ .GeneratorURL }};{{ end }}',
        alerts: [
          { labels, startsAt: '2026-01-05T11:00:00Z', endsAt: '2026-01-05T11:30:00Z', generatorURL: 'http://g' },
          { labels, status: 'resolved' },
          { labels, status: 'firing', endsAt: '2026-01-05T11:30:00Z' },
        ],
      },
      `resolved ${nowMs / 1000 - 3600} ${nowMs / 1000 - 1800} http://g;resolved ${nowMs / 1000} ${nowMs / 1000} ;firing ${nowMs / 1000} -62135596800 ;`,
    ],
    ['Handlebars', { template: '{{status}} {{receiver}}', language: 'handlebars' }, 'firing receiver'],
    ['the language of a receiver', { template: '{{status}} {{receiver}}', receiver: 'hbs' }, 'firing hbs'],
    [
      'another language than that of the receiver',
      { template: '{{ .Receiver }}', receiver: 'hbs', language: 'go' },
      'hbs',
    ],
  ])('renders %s', async (_, body, text) => {
    expect(await post(body)).toEqual({ status: 200, text: JSON.stringify({ text }) });
  });

  it.each([
    ['syntax errors', { template: 'a\n{{ .Status' }, 'template: :2: unclosed action'],
    [
      'unknown fields',
      { template: '{{ .Nope }}' },
      `template: :1:3: executing "" at <.Nope>: can't evaluate field Nope in type *template.Data`,
    ],
    [
      'errors of Handlebars',
      { template: '{{stauts}}', language: 'handlebars' },
      /^handlebars:1:2: there is no "stauts"; did you mean "status"/,
    ],
    [
      'templates that run too long',
      {
        template: '{{ range $i := .Alerts }}{{ end }}{{ define "x" }}{{ template "x" . }}{{ end }}{{ template "x" . }}',
      },
      /exceeded/,
    ],
  ])('returns %s', async (_, body, error) => {
    const { status, text } = await post(body);
    expect(status).toBe(400);
    const answer = JSON.parse(text) as { error: string };
    if (typeof error === 'string') expect(answer).toEqual({ error });
    else expect(answer.error).toMatch(error);
  });

  it.each([
    ['no template', {}, 400, 'template: expected a string, got nothing\n'],
    ['an unknown language', { template: '', language: 'jinja' }, 400, 'language: expected go or handlebars\n'],
    ['an unknown receiver', { template: '', receiver: 'x' }, 400, 'unknown receiver "x"\n'],
    ['an unknown reason', { template: '', alerts, reason: 'x' }, 400, /^reason: expected one of first notification, /],
    [
      'group labels without alerts',
      { template: '', groupLabels: {} },
      400,
      'alerts: required with groupLabels or reason\n',
    ],
    [
      'too many alerts',
      { template: '', alerts: Array(501).fill(alerts[0]) },
      400,
      'alerts: expected at most 500 items\n',
    ],
    ['a large body', { template: 'x'.repeat(256 * 1024) }, 413, 'request body is larger than 262144 bytes\n'],
    ['an unknown field', { template: '', file: 'x' }, 400, 'file: unknown field\n'],
  ])('rejects %s', async (_, body, status, text) => {
    const answer = await post(body);
    expect(answer.status).toBe(status);
    if (typeof text === 'string') expect(answer.text).toBe(text);
    else expect(answer.text).toMatch(text);
  });
});
