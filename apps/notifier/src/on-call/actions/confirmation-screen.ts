import { formatCount, joinShown } from '@tocsin/common/format-count';
import { capitalize } from '@tocsin/common/text';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { escapeHtml } from '@tocsin/go/text/escape';
import { labelValue } from '@tocsin/labels/label-set';
import { getAlertTarget } from '@tocsin/labels/naming/alert-target';
import type { AlertGraph } from '../../evaluator-api/datasource.client';
import { httpUrl } from '../../receivers/templates/links';
import { formatUtcMinute } from '../../receivers/templates/notification-facts';
import type { StoredAlert } from '../../storage/alerts/alert-store';
import type { LinkedAction } from './action-links';
import type { LinkState } from './link-state';
import { renderGraph } from './render-graph';

/** The HTTP response for a link in a notification. */
interface ConfirmationScreen {
  readonly status: number;
  readonly html: string;
}

/** What the screen behind an acknowledge or silence link needs besides the link's state. */
interface ConfirmationScreenContext {
  /** The URL of the web UI. */
  readonly externalUrl: string;
  readonly nonce: string;
  readonly nowMs: number;
  /** The graph of the first alert, if it is available. */
  readonly graph: AlertGraph | null;
  readonly canReassign: boolean;
}

const MAX_ALERTS = 5;
const MAX_LINKED = 100;

/** The status if a link had no effect on a problem that may go on. With 200, ntfy would dismiss the notification. */
const NOTHING_CHANGED = 409;

const NO_DATA_TEXT = 'The problem may go on, so check it yourself. Nothing was changed.';
const LOCAL_CHANGE_TEXT = 'Redis is unavailable, so other notifiers may still page people.';

const BUTTONS: Readonly<Record<LinkedAction, string>> = { acknowledge: 'Acknowledge', silence: 'Silence for 1 h' };

/**
 * Renders the screen that a link opens, designed for a phone: the action or its result, the alerts, and further links.
 */
export function renderConfirmationScreen(
  state: LinkState,
  { externalUrl, nonce, nowMs, graph, canReassign }: ConfirmationScreenContext,
): ConfirmationScreen {
  const { status, title, text, alerts = [], button, canUnacknowledge = false } = getContent(state, nowMs);
  const [first] = alerts;
  const more = alerts.length - MAX_ALERTS;
  const items = alerts.slice(0, MAX_ALERTS).map((alert) => {
    const picture = alert === first && graph !== null ? renderGraph(graph, alert.startsAtMs) : '';
    return `<li>${alertHtml(alert, nowMs)}${picture}</li>`;
  });
  const list = `<ul>${items.join('')}${more > 0 ? `<li>and ${more} more</li>` : ''}</ul>`;
  const runbook =
    first && httpUrl(labelValue(first.annotations, 'runbook_url') || labelValue(first.annotations, 'runbook') || '');
  const link = (url: string, words: string): string => `<a href="${escapeHtml(url)}">${words}</a>`;
  const form = (what: string, words: string): string =>
    `<form method="post" action="?do=${what}"><button>${words}</button></form>`;
  const buttons = [
    button === undefined ? '' : form('act', button),
    link(externalUrl + toWebUiPath(alerts), ['All alerts', 'Open alert'][alerts.length] ?? 'Open alerts'),
    runbook ? link(runbook, 'Runbook') : '',
    canUnacknowledge ? form('unacknowledge', 'Unacknowledge') : '',
    canReassign ? form('reassign', 'Reassign to next person') : '',
  ];
  const html = [
    '<!DOCTYPE html><html lang="en"><head><meta charset="utf-8">',
    '<meta name="viewport" content="width=device-width, initial-scale=1, minimum-scale=1"><meta name="color-scheme" content="light dark">',
    `<meta name="robots" content="noindex"><title>${escapeHtml(title)}</title><style nonce="${nonce}">${STYLE}</style></head><body><main>`,
    `<h1>${escapeHtml(title)}</h1>`,
    text === '' ? '' : `<p>${escapeHtml(text)}</p>`,
    items.length === 0 ? '' : list,
    `<nav>${buttons.join('')}</nav></main></body></html>\n`,
  ].join('');
  return { status, html };
}

/** Returns the web UI's path for these alerts: one alert's details, a filtered list, or the list of all alerts. */
function toWebUiPath(alerts: readonly StoredAlert[]): string {
  const ids = alerts.map(({ fingerprint }) => fingerprint);
  if (ids.length === 0 || ids.length > MAX_LINKED) return '/';
  return ids.length === 1
    ? `/#/alerts?alert=${ids[0]}`
    : `/#/alerts?filter=${encodeURIComponent(`@fingerprint=~"${ids.join('|')}"`)}`;
}

/** Returns the reply that someone sees after pressing a button in a chat. */
export function formatChatReply(state: LinkState, nowMs: number): string {
  if (state.kind === 'invalid') return 'This button is not valid. Open the alerts instead.';
  if (state.kind === 'expired') return 'Buttons work for a day. Open the alerts instead.';
  const { title, text, alerts = [] } = getContent(state, nowMs);
  // Show which alerts were silenced, because no one will be notified of them anymore.
  const isSilenced = state.kind === 'done' && state.action === 'silence';
  return [title, text, isSilenced ? namesText(alerts) : ''].filter(Boolean).join('\n');
}

/** Returns what a phone call says after a key was pressed. */
export function formatSpokenReply(state: LinkState, nowMs: number): string {
  const { title, text } = getContent(state, nowMs);
  // The text of an earlier acknowledgement has an abbreviated duration, which is not meant to be read aloud.
  return state.kind === 'acknowledged' ? `${title}.` : `${title}. ${text}`;
}

interface Content {
  readonly status: number;
  readonly title: string;
  /** '' if there is no text. */
  readonly text: string;
  readonly alerts?: readonly StoredAlert[];
  /** The label of the main button. Absent if there is nothing to do. */
  readonly button?: string;
  readonly canUnacknowledge?: boolean;
}

function getContent(state: LinkState, nowMs: number): Content {
  switch (state.kind) {
    case 'invalid':
      return {
        status: 404,
        title: 'This link is not valid',
        text: 'It may be incomplete or revoked. Open the alerts instead.',
      };
    case 'expired':
      return { status: 410, title: 'This link has expired', text: 'Links work for a day. Open the alerts instead.' };
    case 'unavailable':
      return { status: 503, title: 'Not possible at the moment', text: 'Tocsin has just started. Try again.' };
    case 'refused':
      return { status: 400, title: 'Not possible', text: state.message };
    case 'resolved':
      return {
        status: 200,
        title: 'The alerts no longer fire',
        text: 'They have resolved, so there is nothing to do.',
      };
    case 'no data':
      return { status: NOTHING_CHANGED, title: 'Tocsin has no data for these alerts', text: NO_DATA_TEXT };
    case 'outdated': {
      const text = 'Alerts are firing that this notification does not cover. Use the latest one, or open the alerts.';
      return { status: NOTHING_CHANGED, title: 'Nothing changed: this notification is out of date', text };
    }
    case 'silenced':
      return { status: 200, title: 'Already silenced', text: '', alerts: state.alerts };
    case 'acknowledged': {
      const { by, atMs, note } = state.acknowledgement;
      const minutes = Math.floor((nowMs - atMs) / 60_000);
      const ago = minutes < 1 ? 'just now' : `${formatPrometheusDuration(minutes * 60_000)} ago`;
      const text = note === '' ? ago : `${ago}: ${note}`;
      const canUnacknowledge = by === state.by;
      return { status: 200, title: `Already acknowledged by ${by}`, text, alerts: state.alerts, canUnacknowledge };
    }
    case 'unacknowledged': {
      const text = 'People are notified of these alerts again.';
      return {
        status: 200,
        title: 'No longer acknowledged',
        text,
        alerts: state.alerts,
        button: BUTTONS.acknowledge,
      };
    }
    case 'reassigned': {
      const text = `Tocsin is paging ${state.to}. The escalation continues until someone acknowledges.`;
      return { status: 200, title: `Reassigned to ${state.to}`, text, alerts: state.alerts };
    }
    case 'not reassigned': {
      const text = `${capitalize(state.message)}${state.message.endsWith('.') ? '' : '.'}`;
      return { status: 400, title: 'Not reassigned', text, alerts: state.alerts, button: BUTTONS.acknowledge };
    }
    case 'possible': {
      const { action, by, alerts } = state;
      const title = formatCount(alerts.length, 'firing alert');
      return { status: 200, title, text: `You are responding as ${by}.`, alerts, button: BUTTONS[action] };
    }
    case 'done': {
      const { by, alerts } = state;
      if (state.action === 'silence') {
        const warning = state.isLocal ? ` ${LOCAL_CHANGE_TEXT}` : '';
        const text = `By ${by}, until ${formatUtcMinute(state.untilMs)}.${warning} Only these alerts:`;
        return { status: 200, title: 'Silenced for 1 h', text, alerts };
      }
      const text = describeAcknowledgedEffect(state);
      const lasts = state.untilMs && formatPrometheusDuration(Math.round((state.untilMs - nowMs) / 60_000) * 60_000);
      const end = lasts && !state.areSuppressed ? ` If the alerts still fire in ${lasts}, Tocsin pages again.` : '';
      return { status: 200, title: `Acknowledged by ${by}`, text: text + end, alerts, canUnacknowledge: true };
    }
  }
}

function describeAcknowledgedEffect({ isLocal, areSuppressed }: Record<'isLocal' | 'areSuppressed', boolean>): string {
  if (isLocal) return LOCAL_CHANGE_TEXT;
  if (areSuppressed) return 'The alerts are silenced, inhibited, or muted, so no one gets an update for now.';
  return 'Everyone who was notified gets an update. No one else will be paged for these alerts.';
}

/** Lists the alerts, such as `DiskFull db1, DiskFull db2 and 3 more`. */
function namesText(alerts: readonly StoredAlert[]): string {
  return joinShown(alerts.slice(0, MAX_ALERTS).map(formatAlertName), alerts.length);
}

function formatAlertName({ labels, annotations }: StoredAlert): string {
  return [labelValue(labels, 'alertname') ?? '', getAlertTarget({ labels, annotations })].filter(Boolean).join(' ');
}

function alertHtml({ labels, annotations, startsAtMs }: StoredAlert, nowMs: number): string {
  const duration = formatPrometheusDuration(Math.max(1, Math.floor((nowMs - startsAtMs) / 60_000)) * 60_000);
  const place = [getAlertTarget({ labels, annotations }), `firing for ${duration}`].filter(Boolean).join(' · ');
  const summary = labelValue(annotations, 'summary') ?? '';
  return `<b>${escapeHtml(labelValue(labels, 'alertname') ?? '')}</b><small>${escapeHtml(place)}</small>${escapeHtml(summary)}`;
}

/** The screen's CSS, with the web UI's colors. The buttons stay visible below a long list. */
const STYLE = [
  ':root{--ground:#f4f6f8;--surface:#fff;--ink:#1b2430;--dim:#566273;--line:#cbd3dc;--red:#c5221f;--soft:#fdeceb}',
  '@media (prefers-color-scheme:dark){:root{--ground:#10151b;--surface:#161c24;--ink:#dde4ec;--dim:#97a4b3;--line:#3a4552;--red:#ff8a80;--soft:#3a2023}}',
  'body{max-width:30rem;margin:0 auto;padding:1.25rem 1rem 0;background:var(--ground);color:var(--ink);font:1rem/1.45 system-ui,sans-serif;overflow-wrap:anywhere}',
  'h1{margin:0;font-size:1.375rem;line-height:1.3}p{margin:.5rem 0 1rem}small,figcaption{display:block;color:var(--dim);font-size:.875rem}',
  'ul{margin:1rem 0 0;padding:.3rem 1rem;border-left:3px solid var(--red);border-radius:4px;background:var(--surface);list-style:none}li,figure{margin:.6rem 0}',
  'text{fill:var(--dim);font-size:12px}.firing{fill:var(--soft)}.threshold{stroke:var(--red);stroke-dasharray:5 4}',
  '.series{fill:none;stroke:#4a82d4;stroke-width:2;stroke-linecap:round;stroke-linejoin:round}',
  'nav{position:sticky;bottom:0;display:flex;flex-wrap:wrap;gap:.5rem;padding:1rem 0;background:var(--ground)}nav>*{flex:1 0 40%;display:grid;min-width:fit-content}',
  'a,button{padding:.75rem .5rem;border:0;border-radius:4px;box-shadow:inset 0 0 0 1px var(--line);background:var(--surface);color:inherit;font:inherit;font-weight:600;text-align:center;text-decoration:none}',
  'nav>:first-child{flex-basis:100%}nav>a:first-child,nav>:first-child button{padding:1rem 0;box-shadow:none;background:#3d6cb5;color:#fff}',
].join('');
