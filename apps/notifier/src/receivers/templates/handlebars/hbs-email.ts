import { FONT, EMAIL_END, buildEmailStart } from '../default-email';
import { ENDED_AFTER, WAS } from './hbs-messages';

/** Many email clients ignore style sheets, so essential styles are inline. */
const STYLE = [
  ':root{color-scheme:light dark}',
  '@media (max-width:640px){.sheet{width:100%!important;border-radius:0!important;border:0!important}}',
  '@media (prefers-color-scheme:dark){',
  'body,.page{background:#16181b!important}',
  '.sheet,.card{background:#202327!important;border-color:#3a3f45!important}',
  '.text{color:#e4e6e8!important}.quiet{color:#9aa1a9!important}a.link{color:#7cb8ea!important}',
  '}',
].join('');

const LINK = `class="link" style="color:#1a6fb5;text-decoration:none;margin-right:14px"`;

const BUTTON =
  'style="display:inline-block;background:#1a6fb5;color:#ffffff;text-decoration:none;font-weight:600;padding:12px 24px;border-radius:6px"';

const TITLE =
  `<div class="text" style="${FONT};font-size:15px;line-height:1.4;color:#24282c;font-weight:600;` +
  `overflow-wrap:anywhere">${WAS}{{title}}</div>`;

const TIME =
  `<div class="quiet" style="${FONT};font-size:13px;line-height:1.5;color:#6b7280">` +
  '{{#if note}}<strong>{{note}}</strong><br>{{/if}}' +
  `{{#if (or (eq status "firing") @root.suppression)}}firing for {{duration}}, since {{else}}${ENDED_AFTER} {{duration}}, started {{/if}}` +
  '{{date startsAt "YYYY-MM-DD HH:mm ZZ"}}';

const cell = (content: string): string =>
  '<table class="card" role="presentation" width="100%" cellpadding="0" cellspacing="0" ' +
  'style="margin:0 0 12px;border:1px solid #dfe2e6;border-radius:6px"><tr><td style="padding:12px 14px">' +
  `${content}</td></tr></table>`;

/** `pre-line` keeps the line breaks of descriptions. */
const DETAILED = cell(
  `${TITLE}${TIME}</div>` +
    `{{#if description}}<div class="text" style="${FONT};font-size:14px;line-height:1.5;color:#24282c;` +
    `margin:8px 0 0;white-space:pre-line;overflow-wrap:anywhere">${WAS}{{description}}</div>{{/if}}` +
    `<div style="${FONT};font-size:13px;line-height:1.9;margin:8px 0 0">` +
    `{{#if (httpUrl annotations.runbook_url)}}<a href="{{httpUrl annotations.runbook_url}}" ${LINK}>Runbook</a> {{/if}}` +
    `<a href="{{links.alert}}" ${LINK}>Details</a>` +
    `{{#if (eq status "firing")}} <a href="{{links.silence}}" ${LINK}>Silence</a>{{/if}}` +
    `{{#if links.source}} <a href="{{httpUrl links.source}}" ${LINK}>Source</a>{{/if}}</div>` +
    `<div class="quiet" style="${FONT};font-size:12px;line-height:1.6;color:#6b7280;margin:8px 0 0;` +
    'overflow-wrap:anywhere">{{#each (pairs labels)}}{{#unless @first}} &middot; {{/unless}}{{name}}={{value}}{{/each}}</div>',
);

const SHORT = cell(`${TITLE}${TIME} &middot; <a href="{{links.alert}}" ${LINK}>Details</a></div>`);

/** More alerts than this are shown without description and labels. */
const MAX_DETAILED = 5;

const section = (title: string, list: string): string =>
  `{{#if ${list}}}<h2 class="text" style="${FONT};font-size:14px;color:#24282c;margin:18px 0 10px">` +
  `${title} ({{count ${list}}})</h2>{{#each (take ${list} 50)}}` +
  `{{#if (gt (count @root.alerts) ${MAX_DETAILED})}}${SHORT}{{else}}${DETAILED}{{/if}}{{/each}}` +
  `{{#if (gt (count ${list}) 50)}}<p class="quiet" style="${FONT};font-size:13px;color:#6b7280">` +
  `and {{minus (count ${list}) 50}} more</p>{{/if}}{{/if}}`;

/** The HTML part of emails, with a layout for phones and dark mode. */
export const HBS_EMAIL = `${buildEmailStart('{{> subject}}', STYLE, 8)}
<tr><td style="${FONT};background:{{#if firing}}#c8401f{{else}}{{#if suppression}}#6b7280{{else}}#3f7d20{{/if}}{{/if}};color:#ffffff;padding:18px 20px;border-radius:8px 8px 0 0">
<div style="font-size:18px;font-weight:700;line-height:1.3;overflow-wrap:anywhere">{{> group-name}}</div>
<div style="font-size:14px;line-height:1.5">{{#if firing}}{{count firing}} firing{{/if}}{{#if (and firing unknown)}}, {{count unknown}} unknown{{/if}}{{#if (and firing resolved)}}, {{/if}}{{#if resolved}}{{count resolved}} {{#if suppression}}{{suppression}}{{else}}resolved{{/if}}{{/if}}</div>
</td></tr>
<tr><td style="padding:4px 20px 20px">
{{#if acknowledgeUrl}}<p style="${FONT};font-size:16px;margin:16px 0 0"><a href="{{acknowledgeUrl}}" ${BUTTON}>Acknowledge</a></p>
{{/if}}{{#if acknowledgement}}<p class="text" style="${FONT};font-size:14px;color:#24282c;margin:16px 0 0"><strong>{{acknowledgement}}</strong></p>
{{/if}}{{#if wasSilenced}}<p class="text" style="${FONT};font-size:14px;color:#24282c;margin:16px 0 0">{{wasSilenced}}</p>
{{/if}}${section('New', 'new')}${section('Firing again', 'unmuted')}${section('Still firing', 'stillFiring')}${section('Unknown', 'unknown')}${section('{{#if suppression}}No longer notified{{else}}Resolved{{/if}}', 'resolved')}
<p style="${FONT};font-size:14px;margin:20px 0 0"><a href="{{links.alerts}}" ${LINK}>All alerts of {{receiver}}</a></p>
</td></tr>
</table>
<p class="quiet" style="${FONT};font-size:12px;color:#6b7280;padding:0 0 20px">Sent by Tocsin to {{receiver}}: {{reason}}</p>
${EMAIL_END}`;
