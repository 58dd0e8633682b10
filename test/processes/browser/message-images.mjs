// `node test/processes/browser/message-images.mjs`: takes the pictures of messages in docs/messages.md from `test/messages/`. Needs Chromium.
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';

const MESSAGES = fileURLToPath(new URL('../../messages/', import.meta.url));
const IMAGES = fileURLToPath(new URL('../../../docs/images/', import.meta.url));
const QUALITY = 80;

const escapeHtml = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');

/** Title and text of an example, such as `twelve pods`. */
function messageOf(file, example) {
  const part = readFileSync(`${MESSAGES}${file}.txt`, 'utf8').split(`==== ${example}\n==== `)[1] ?? '';
  const [title, ...lines] = part.split('\n\n==== ')[0].split('\n');
  return { title, text: lines.join('\n').trim() };
}

/** The markup that the built-in messages use. */
const markdown = (text) =>
  escapeHtml(text)
    .replace(/\[([^\]]+)\]\(([^)]+)\)/g, '<a>$1</a>')
    .replace(/\*\*(.+?)\*\*/g, '<b>$1</b>')
    .replace(/^- /gm, '• ')
    .replace(/\\([_*<>`|~\\])/g, '$1')
    .replace(/\\&(lt|gt);/g, '&$1;');
const slack = (text) => text.replace(/<[^|>]+\|([^>]+)>/g, '<a>$1</a>').replace(/^\*(.+?)\*/gm, '<b>$1</b>');

function card(receiver, { title, text }, toHtml, isFiring = true) {
  return `<section><h1>${receiver}</h1><div class="card ${isFiring ? 'firing' : 'resolved'}">
    <h2>${escapeHtml(title)}</h2><p>${toHtml(text)}</p></div></section>`;
}

const STYLE = `
  body { margin: 0; padding: 20px; width: 820px; font: 15px/1.45 'Segoe UI', Roboto, Helvetica, Arial, sans-serif; background: #fff; color: #24282c }
  section + section { margin-top: 20px } h1 { font-size: 13px; color: #6b7280; margin: 0 0 6px }
  h2 { font-size: 15px; margin: 0 0 6px; overflow-wrap: anywhere } p { margin: 0; white-space: pre-wrap; overflow-wrap: anywhere }
  a { color: #1a6fb5 } .card { border: 1px solid #dfe2e6; border-left: 4px solid #c8401f; border-radius: 4px; padding: 10px 14px }
  .card.resolved { border-left-color: #3f7d20 }`;

const page = (...sections) => `<!DOCTYPE html><meta charset="utf-8"><style>${STYLE}</style>${sections.join('')}`;

const images = [
  { name: 'message-mail', width: 680, html: readFileSync(`${MESSAGES}email/no-group_by.html`, 'utf8') },
  {
    name: 'message-chat',
    width: 860,
    html: page(
      card('Discord, Mattermost, Rocket.Chat', messageOf('discord.default.message', 'twelve pods'), markdown),
      card('Slack', messageOf('slack.default.text', 'a disk'), slack),
    ),
  },
  {
    name: 'message-incident',
    width: 860,
    html: page(
      card('Opsgenie, Splunk On-Call, Jira', messageOf('opsgenie.default.description', 'some resolved'), escapeHtml),
    ),
  },
  {
    name: 'message-phone',
    width: 430,
    html: page(
      card('Pushover', messageOf('pushover.default.message', 'a disk'), escapeHtml),
      card('Pushover', messageOf('pushover.default.message', 'all resolved'), escapeHtml, false),
    ).replace('width: 820px', 'width: 390px'),
  },
];

const executablePath = process.env.TOCSIN_TEST_CHROMIUM ?? '/usr/bin/chromium';
const browser = await chromium.launch({ executablePath, args: ['--disable-gpu'] });
try {
  const tab = await browser.newPage({ colorScheme: 'light' });
  const devTools = await tab.context().newCDPSession(tab);
  for (const { name, width, html } of images) {
    await tab.setViewportSize({ width, height: 100 });
    await tab.setContent(html);
    const height = await tab.evaluate(() => document.documentElement.scrollHeight);
    await tab.setViewportSize({ width, height });
    const { data } = await devTools.send('Page.captureScreenshot', { format: 'webp', quality: QUALITY });
    writeFileSync(`${IMAGES}${name}.webp`, Buffer.from(data, 'base64'));
  }
} finally {
  await browser.close();
}
