import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { escapeHtml } from '@tocsin/go/text/escape';
import { labelValue } from '@tocsin/labels/label-set';
import type { StoredAlert } from '../../alerts/alert-store';
import type { LinkedAction } from '../../on-call/action-links';
import type { LinkState } from '../../on-call/linked-actions.service';
import { alertTarget } from '../../receivers/templates/alert-texts';
import { minuteText } from '../../receivers/templates/notification-facts';

export interface LinkPage {
  readonly status: number;
  readonly html: string;
}

export interface LinkPageContext {
  /** Of the web page. */
  readonly externalUrl: string;
  readonly nonce: string;
  readonly nowMs: number;
}

const MAX_ALERTS = 5;

const BUTTONS: Readonly<Record<LinkedAction, string>> = { acknowledge: 'Acknowledge', silence: 'Silence for 1 h' };

/** A page for a phone at night: what fires, and one button or what happened. */
export function linkPage(state: LinkState, { externalUrl, nonce, nowMs }: LinkPageContext): LinkPage {
  const { status, title, text, alerts = [], button } = contentOf(state, nowMs);
  const more = alerts.length - MAX_ALERTS;
  const items = alerts.slice(0, MAX_ALERTS).map((alert) => `<li>${alertHtml(alert)}</li>`);
  const html = [
    '<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">',
    `<meta name="robots" content="noindex"><title>${escapeHtml(title)}</title><style nonce="${nonce}">${STYLE}</style></head><body><main>`,
    `<h1>${escapeHtml(title)}</h1>`,
    text === '' ? '' : `<p>${escapeHtml(text)}</p>`,
    items.length === 0 ? '' : `<ul>${items.join('')}${more > 0 ? `<li>and ${more} more</li>` : ''}</ul>`,
    button === undefined ? '' : `<form method="post"><button>${escapeHtml(button)}</button></form>`,
    `<p><a href="${escapeHtml(externalUrl)}/">All alerts</a></p></main></body></html>\n`,
  ].join('');
  return { status, html };
}

/** What somebody reads who has pressed a button in a chat. */
export function answerText(state: LinkState, nowMs: number): string {
  if (state.kind === 'invalid') return 'This button is not valid. Open the alerts instead.';
  if (state.kind === 'expired') return 'Buttons work for a day. Open the alerts instead.';
  const { title, text, alerts = [] } = contentOf(state, nowMs);
  // Who silences alerts must see which ones: nobody is notified of them.
  const isSilenced = state.kind === 'done' && state.action === 'silence';
  return [title, text, isSilenced ? namesText(alerts) : ''].filter(Boolean).join('\n');
}

interface Content {
  readonly status: number;
  readonly title: string;
  /** '' for none. */
  readonly text: string;
  readonly alerts?: readonly StoredAlert[];
  /** Absent: nothing can be done. */
  readonly button?: string;
}

function contentOf(state: LinkState, nowMs: number): Content {
  switch (state.kind) {
    case 'invalid':
      return { status: 404, title: 'This link is not valid', text: 'It may have been cut. Open the alerts instead.' };
    case 'expired':
      return { status: 410, title: 'This link has expired', text: 'Links work for a day. Open the alerts instead.' };
    case 'unavailable':
      return { status: 503, title: 'Not possible at the moment', text: 'Tocsin has just started. Try again.' };
    case 'refused':
      return { status: 400, title: 'Not possible', text: state.message };
    case 'resolved':
      // Not "resolved": they may have ended without data.
      return { status: 200, title: 'The alerts no longer fire', text: 'There is nothing to acknowledge or silence.' };
    case 'outdated': {
      const text = 'This notification is too old to act on them. Use the latest one, or open the alerts.';
      // Not 200: ntfy would remove the notification, as if it had worked.
      return { status: 409, title: 'Nothing changed: the alerts fire', text, alerts: state.alerts };
    }
    case 'silenced':
      return { status: 200, title: 'Already silenced', text: '', alerts: state.alerts };
    case 'acknowledged': {
      const { by, atMs, note } = state.acknowledgement;
      const minutes = Math.floor((nowMs - atMs) / 60_000);
      const ago = minutes < 1 ? 'just now' : `${formatPrometheusDuration(minutes * 60_000)} ago`;
      const text = note === '' ? ago : `${ago}: ${note}`;
      return { status: 200, title: `Already acknowledged by ${by}`, text, alerts: state.alerts };
    }
    case 'possible': {
      const { action, by, alerts } = state;
      const title = `${alerts.length} firing ${alerts.length === 1 ? 'alert' : 'alerts'}`;
      return { status: 200, title, text: `You act as ${by}.`, alerts, button: BUTTONS[action] };
    }
    case 'done': {
      const { by, alerts } = state;
      if (state.action === 'silence') {
        const text = `By ${by}, until ${minuteText(state.untilMs)}. Only these alerts:`;
        return { status: 200, title: 'Silenced for 1 h', text, alerts };
      }
      const text = state.areSuppressed
        ? 'The alerts are silenced, inhibited or muted. While that lasts, nobody gets a message.'
        : 'Everybody who was notified gets a message. The next people on call are not notified.';
      return { status: 200, title: `Acknowledged by ${by}`, text, alerts };
    }
  }
}

/** `DiskFull db1, DiskFull db2 and 3 more` */
function namesText(alerts: readonly StoredAlert[]): string {
  const more = alerts.length - MAX_ALERTS;
  return `${alerts.slice(0, MAX_ALERTS).map(nameOf).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

function nameOf({ labels }: StoredAlert): string {
  return [labelValue(labels, 'alertname') ?? '', alertTarget(labels)].filter(Boolean).join(' ');
}

function alertHtml(alert: StoredAlert): string {
  const { annotations } = alert;
  const name = nameOf(alert);
  const summary = labelValue(annotations, 'summary') ?? '';
  return `<b>${escapeHtml(name)}</b>${summary === '' ? '' : `<br>${escapeHtml(summary)}`}`;
}

const STYLE = [
  ':root{color-scheme:light dark;--page:#f3f4f6;--sheet:#fff;--text:#24282c;--button:#1a6fb5}',
  '@media (prefers-color-scheme:dark){:root{--page:#16181b;--sheet:#202327;--text:#e4e6e8;--button:#2f7fc4}}',
  'body{margin:0;background:var(--page);color:var(--text);font:18px/1.5 system-ui,sans-serif}',
  'main{max-width:30rem;margin:0 auto;padding:1.5rem;background:var(--sheet);min-height:100vh;box-sizing:border-box}',
  'h1{font-size:1.5rem;line-height:1.3;margin:0 0 1rem}h1,li,p{overflow-wrap:anywhere}ul{padding:0;list-style:none}li{margin:0 0 1rem}',
  'button{width:100%;padding:1.5rem;border:0;border-radius:.75rem;background:var(--button);color:#fff;font:600 1.4rem system-ui,sans-serif}',
  'a{color:inherit}',
].join('');
