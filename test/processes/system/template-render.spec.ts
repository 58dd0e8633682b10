import { spawnSync } from 'node:child_process';
import { afterAll, describe, expect, it } from 'vitest';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';

/** Compares `tocsin template render` with Debian's `amtool template render` 0.25: same flags, same output. amtool 0.25
 *  prints labels as Go maps, unlike later versions, and has no built-in templates, so neither is tested. */

const started = new Started();
afterAll(() => started.stopAll());
const directory = new TempDirectory();
afterAll(() => directory.stop());

directory.write(
  'a.tmpl',
  '{{ define "own" }}own {{ .Receiver }}{{ end }}{{ define "__subject" }}mine {{ .Status }}{{ end }}',
);
directory.write('b.tmpl', 'file {{ .ExternalURL }}');
directory.write(
  'data.json',
  JSON.stringify({
    receiver: 'team.a',
    status: 'firing',
    alerts: [
      {
        status: 'firing',
        labels: { alertname: 'DiskFull', instance: 'a', ключ: '<&>' },
        annotations: { summary: 'Disk "a" is full' },
        startsAt: '2026-01-05T12:00:00.123456789+02:00',
        generatorURL: 'http://prometheus/graph?g0.expr=up',
        fingerprint: 'abc',
      },
      { status: 'resolved', labels: { alertname: 'DiskFull', instance: 'b' }, endsAt: '2026-01-05T12:00:00Z' },
    ],
    groupLabels: { alertname: 'DiskFull' },
    CommonLabels: { alertname: 'DiskFull', job: 'node' },
    externalURL: 'http://am.test',
    unknown: 1,
  }),
);

/** Exit code and output of both. Errors are without their prefix. */
function both(argv: readonly string[]) {
  const own = argv.map((arg) => arg.replace('@', `${directory.path}/`));
  return ['amtool', PROGRAM].map((command) => {
    const env = { PATH: process.env['PATH'], HOME: directory.path, TZ: 'UTC' };
    const run = spawnSync(command, ['template', 'render', ...own], { encoding: 'utf8', env });
    return { code: run.status, out: run.stdout, err: run.stderr.replace(/^(?:tocsin|amtool): error: /, '').trim() };
  });
}

const globs = ['--template.glob=@a.tmpl'];
const data = [...globs, '--template.data=@data.json'];
/** A template that prints labels. */
function pairsOf(labels: string): string {
  return `{{ range ${labels}.SortedPairs }}{{ .Name }}={{ .Value }},{{ end }}`;
}

const dated = '{{ range .Alerts }}{{ .StartsAt }} {{ .StartsAt.Unix }} {{ .EndsAt }} {{ .EndsAt.IsZero }};{{ end }}';
const lists =
  '{{ range .Alerts.Firing }}f{{ .Fingerprint }}{{ end }}{{ range .Alerts.Resolved }}r{{ .Labels.instance }}{{ end }}';

describe('tocsin template render', () => {
  it.each<[string, readonly string[]]>([
    [
      'simple alerts',
      [...globs, '--template.text={{ .Receiver }} {{ .Status }} {{ .ExternalURL }} {{ .CommonLabels.Values }}'],
    ],
    [
      'labels of simple alerts',
      [
        ...globs,
        `--template.text={{ range .Alerts }}{{ .Status }} ${pairsOf('.Labels')} ${pairsOf('.Annotations')} {{ .Fingerprint }};{{ end }}`,
      ],
    ],
    ['a template of a file', [...data, '--template.text={{ template "own" . }} {{ template "__subject" . }}']],
    [
      'a file by its name',
      ['--template.glob=@*.tmpl', '--template.data=@data.json', '--template.text={{ template "b.tmpl" . }}'],
    ],
    [
      'several globs',
      [...data, '--template.glob', '@b.tmpl', '--template.text={{ template "own" . }} {{ template "b.tmpl" . }}'],
    ],
    ['times', [...data, `--template.text=${dated}`]],
    ['firing and resolved alerts', [...data, `--template.text=${lists}`]],
    [
      'missing annotations',
      [...data, '--template.text={{ .CommonAnnotations.none }}|{{ (index .Alerts 1).Annotations.x }}|'],
    ],
    [
      'common labels',
      [...data, `--template.text=${pairsOf('.CommonLabels')}${pairsOf('(.CommonLabels.Remove (stringSlice "job"))')}`],
    ],
    [
      'functions',
      [
        ...data,
        '--template.text={{ .Status | toUpper | title }} {{ .GroupLabels.Names | join "," }} {{ reReplaceAll "(.)l" "$1" .Receiver }} {{ match "^t" .Receiver }}',
      ],
    ],
    ['text', [...data, `--template.text=<a>${pairsOf('(index .Alerts 0).Labels')}</a>`]],
    [
      'HTML',
      [
        ...data,
        '--template.type=html',
        `--template.text=<a href="{{ (index .Alerts 0).GeneratorURL }}" title='{{ .ExternalURL }}'>${pairsOf('(index .Alerts 0).Labels')}</a>`,
      ],
    ],
    [
      'printf',
      [...data, '--template.text={{ printf "%q %5d %v" .Receiver (len .Alerts) .GroupLabels.Values }}{{/* none */}}'],
    ],
  ])('prints the same as amtool: %s', (_, argv) => {
    const [their, our] = both(argv);
    expect(our).toEqual(their);
    expect(their).toMatchObject({ code: 0, err: '' });
  });

  it.each<[string, readonly string[]]>([
    ['a syntax error', [...data, '--template.text={{ .Status']],
    ['an unknown field', [...data, '--template.text={{ .Nope }}']],
    ['an unknown template', [...data, '--template.text={{ template "none" . }}']],
  ])('has the same error as amtool: %s', (_, argv) => {
    const [their, our] = both(argv);
    expect(our).toEqual(their);
    expect(their).toMatchObject({ code: 1, out: '' });
  });
});
