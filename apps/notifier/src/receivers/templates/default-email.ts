import type { TextMap } from '@tocsin/go/maps';
import { NO_DATA } from '@tocsin/labels/alert';

/**
 * A Go template method call that removes `tocsin_no_data` from the annotations, because the alert's `.Note` already
 * shows that text.
 */
export const WITHOUT_NO_DATA = `Remove (stringSlice "${NO_DATA}")`;

const FONT = "font-family:-apple-system,'Segoe UI',Roboto,Helvetica,Arial,sans-serif";
const LINK = 'color:#1a6fb5';
const CELL = `${FONT};font-size:14px;line-height:1.6`;

/** Many email clients ignore style sheets, so essential styles are inline. */
const STYLE = [
  ':root{color-scheme:light dark}',
  '@media (max-width:640px){.sheet{width:100%!important;border-radius:0!important}.pad{padding:16px!important}}',
  '@media (prefers-color-scheme:dark){',
  'body,.page{background:#16181b!important}',
  '.sheet{background:#202327!important;border-color:#3a3f45!important}',
  '.text{color:#e4e6e8!important}.text a{color:#7cb8ea!important}',
  '.foot a{color:#8d949c!important}',
  '}',
].join('');

function banner(color: string): string {
  const count = '{{ len .Alerts }} alert{{ if gt (len .Alerts) 1 }}s{{ end }}';
  const group = '{{ range .GroupLabels.SortedPairs }} {{ .Name }}={{ .Value }}{{ end }}';
  return (
    `<td bgcolor="${color}" align="center" style="${FONT};background:${color};color:#ffffff;padding:20px;font-size:16px">` +
    `${count} for${group}</td>`
  );
}

function row(content: string): string {
  return `<tr><td class="text" style="${CELL};color:#24282c;padding:0 0 20px">${content}</td></tr>\n`;
}

function pairs(list: string): string {
  return `{{ range ${list}.SortedPairs }}{{ .Name }} = {{ .Value }}<br>\n{{ end }}`;
}

function section(name: string, list: string): string {
  const alerts = `{{ range ${list} }}{{ template "__email_alert" . }}{{ end }}`;
  return `{{ if ${list} }}${row(`<strong>[{{ len ${list} }}] ${name}</strong>`)}${alerts}{{ end }}`;
}

const RESOLVED = '{{ if .Suppression }}{{ title .State }}{{ else }}Resolved{{ end }}';

const ALERT = row(
  `{{ with .Note }}<em>{{ . }}</em><br>\n{{ end }}<strong>Labels</strong><br>\n${pairs('.Labels')}` +
    `{{ with .Annotations.${WITHOUT_NO_DATA} }}<strong>Annotations</strong><br>\n${pairs('')}{{ end }}` +
    `<a href="{{ .GeneratorURL }}" style="${LINK}">Source</a>`,
);

const BUTTON_STYLE =
  `${FONT};display:inline-block;background:#1a6fb5;color:#ffffff;text-decoration:none;font-size:14px;font-weight:bold;` +
  'padding:12px 20px;border-radius:5px';

const BUTTON =
  `{{ with .AcknowledgeURL }}<a href="{{ . }}" style="${BUTTON_STYLE}">Acknowledge</a> {{ end }}` +
  `<a href="{{ template "__alertmanagerURL" . }}" style="${BUTTON_STYLE}">View in {{ template "__alertmanager" . }}</a>`;

const BOTH = '{{ if and .Alerts.Firing .Alerts.Resolved }}<tr><td style="padding:0 0 20px"><hr></td></tr>{{ end }}';

const PAGE = `
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>{{ template "__subject" . }}</title>
<style>${STYLE}</style>
</head>
<body style="margin:0;background:#f3f4f6">
<table class="page" role="presentation" width="100%" cellpadding="0" cellspacing="0" style="background:#f3f4f6"><tr><td align="center">
<table class="sheet" role="presentation" width="600" cellpadding="0" cellspacing="0" style="width:600px;max-width:100%;margin:20px 0;background:#ffffff;border:1px solid #dfe2e6;border-radius:4px">
<tr>{{ if .Alerts.Firing }}${banner('#c8401f')}{{ else if .Suppression }}${banner('#6b7280')}{{ else }}${banner('#3f7d20')}{{ end }}</tr>
<tr><td class="pad" style="padding:30px">
<table role="presentation" width="100%" cellpadding="0" cellspacing="0">
${row(BUTTON)}{{ with or .Suppression .Acknowledgement }}${row('<strong>{{ . }}</strong>')}{{ end }}${section('Firing', '.Alerts.Firing')}${section('Unknown', '.Alerts.Unknown')}${BOTH}${section(RESOLVED, '.Alerts.Resolved')}</table>
</td></tr>
</table>
<p class="foot" style="${FONT};font-size:12px;padding:0 0 20px"><a href="{{ .ExternalURL }}" style="color:#6b7280">Sent by {{ template "__alertmanager" . }}</a></p>
</td></tr></table>
</body>
</html>
`;

/** The HTML part of emails. It has the same content as in Alertmanager, with a layout for phones and dark mode. */
export const EMAIL_TEMPLATES: TextMap = {
  __email_alert: ALERT,
  'email.default.html': PAGE,
};
