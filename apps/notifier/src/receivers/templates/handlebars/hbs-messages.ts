/** The markup dialect of a chat service, or plain text. */
interface Markup {
  /** The name of the helper that escapes alert values, or '' if no escaping is needed. */
  readonly escape: string;
  readonly bold: (text: string) => string;
  /** Formats a link. It returns '' if the dialect shows no links for individual alerts. */
  readonly link: (text: string, url: string) => string;
  /** The separator between the lines of a paragraph. */
  readonly newLine: string;
}

const markdownLink: Markup['link'] = (text, url) => `[${text}](${url})`;

const PLAIN: Markup = { escape: '', bold: (text) => text, link: () => '', newLine: '\n' };
const MARKDOWN: Markup = { escape: 'markdownText', bold: (text) => `**${text}**`, link: markdownLink, newLine: '\n' };
/** In Teams and Webex, only an empty line ends a line. */
const TEAMS: Markup = { ...MARKDOWN, escape: 'teamsText', newLine: '\n\n' };
const SLACK: Markup = {
  escape: 'slackText',
  bold: (text) => `*${text}*`,
  link: (text, url) => `<${url}|${text}>`,
  newLine: '\n',
};

/** If a notification has more alerts than this, each alert gets a single line instead of its full details. */
const MAX_DETAILED = 3;
const MAX_LISTED = 20;
/** The maximum lengths of an alert's title and description. Chat services truncate or reject long messages. */
const MAX_TITLE = 100;
const MAX_DESCRIPTION = { single: 1500, several: 300 };

/** The words before the duration of an alert that is no longer firing. */
export const ENDED_AFTER = '{{#if (eq status "unknown")}}ended{{else}}resolved{{/if}} after';
/** A template fragment that shows how long an alert has fired, such as `(for 5m)` or `(resolved after 5m)`. */
export const TIME = `({{#if (or (eq status "firing") @root.suppression)}}for{{else}}${ENDED_AFTER}{{/if}} {{duration}})`;

/**
 * A template fragment that puts `Was: ` before the title and description of a resolved alert. Annotations keep the text
 * from when the alert last fired, which readers must not mistake for the current state.
 */
export const WAS = '{{#if (eq status "resolved")}}{{#unless @root.suppression}}Was: {{/unless}}{{/if}}';

function value({ escape }: Markup, text: string): string {
  return escape === '' ? `{{${text}}}` : `{{${escape} ${text.includes(' ') ? `(${text})` : text}}}`;
}

/** Builds the template for one alert with its title, description, and links. */
function detailedAlert(markup: Markup): string {
  const { bold, link, newLine } = markup;
  const description = (length: number): string => value(markup, `truncate description ${length}`);
  const source = markup.escape === 'slackText' ? '{{slackText (httpUrl links.source)}}' : '{{httpUrl links.source}}';
  const runbook = source.replace('links.source', 'annotations.runbook_url');
  // The most useful link comes first, because a preview on a phone shows only the start.
  const links = [
    `{{#if (httpUrl annotations.runbook_url)}}${link('Runbook', runbook)} {{/if}}`,
    link('Details', '{{links.alert}}'),
    `{{#if (eq status "firing")}} ${link('Silence', '{{links.silence}}')}{{/if}}`,
    // Link to the source only if there is one alert. Query URLs are long, so several could exceed the chat's size
    // limit.
    `{{#if (and links.source (eq (count @root.alerts) 1))}} ${link('Source', source)}{{/if}}`,
  ].join('');
  return (
    `${bold(WAS + value(markup, `truncate title ${MAX_TITLE}`))} ${TIME}${newLine}` +
    `{{#if note}}${value(markup, 'note')}${newLine}{{/if}}` +
    `{{#if description}}${WAS}{{#if (eq (count @root.alerts) 1)}}${description(MAX_DESCRIPTION.single)}{{else}}` +
    `${description(MAX_DESCRIPTION.several)}{{/if}}${newLine}{{/if}}` +
    (link('', '') === '' ? '' : `${links}${newLine}`) +
    (newLine === '\n' ? '{{#unless @last}}\n{{/unless}}' : '')
  );
}

function alertLine(markup: Markup): string {
  const details = markup.link('details', '{{links.alert}}');
  const title = WAS + value(markup, `truncate title ${MAX_TITLE}`);
  const note = `{{#if note}} ${value(markup, `truncate note ${MAX_TITLE}`)}{{/if}}`;
  return `${markup.escape === 'slackText' ? '•' : '-'} ${title} ${TIME}${note}${details && ` ${details}`}\n`;
}

/** Builds the template for one list of alerts. It omits the heading if that would only repeat the message's title. */
function section(markup: Markup, heading: string, list: string): string {
  const needsHeading = list === 'new' || list === 'resolved' ? `(lt (count ${list}) (count alerts))` : list;
  const more = `(gt (count ${list}) ${MAX_LISTED})`;
  return (
    `{{#if ${list}}}{{#if ${needsHeading}}}${markup.bold(`${heading} ({{count ${list}}})`)}\n\n{{/if}}` +
    `{{#each (take ${list} ${MAX_LISTED})}}{{#if (gt (count @root.alerts) ${MAX_DETAILED})}}${alertLine(markup)}` +
    `{{else}}${detailedAlert(markup)}{{/if}}{{/each}}` +
    `{{#if ${more}}}and {{minus (count ${list}) ${MAX_LISTED}}} more\n{{/if}}\n{{/if}}`
  );
}

/** Builds the template that lists the firing alerts, then the resolved ones. `end` follows after a blank line. */
function message(markup: Markup, end = ''): string {
  const sections = [
    section(markup, 'New', 'new'),
    section(markup, 'Firing again', 'unmuted'),
    section(markup, 'Still firing', 'stillFiring'),
    section(markup, 'Unknown', 'unknown'),
    section(markup, '{{#if suppression}}No longer notified{{else}}Resolved{{/if}}', 'resolved'),
  ];
  const noteNames = ['suppression', 'acknowledgement', 'wasSilenced'];
  const notes = noteNames.map((name) => `{{#if ${name}}}${value(markup, name)}\n\n{{/if}}`);
  return `{{#trim}}${notes.join('')}${sections.join('')}{{/trim}}${end && `\n\n${end}`}`;
}

const ALL_ALERTS = '{{links.alerts}}';

/** The plain-text alert list followed by a link to all alerts, for services that have no separate link field. */
export const PLAIN_MESSAGE = message(PLAIN, ALL_ALERTS);
/** The plain-text alert list without a link, for services that show the link in a separate field. */
export const PLAIN_ALERTS = message(PLAIN);
export const SLACK_MESSAGE = message(SLACK);
export const MARKDOWN_ALERTS = message(MARKDOWN);
export const MARKDOWN_MESSAGE = message(MARKDOWN, markdownLink('All alerts', ALL_ALERTS));
export const TEAMS_MESSAGE = message(TEAMS, markdownLink('All alerts', ALL_ALERTS));
