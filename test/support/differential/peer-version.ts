/** What the test must do differently when the peer is Debian's Alertmanager 0.25. None of this applies to a later version. */
import { type Body, type RecordedRequest, type Recordings } from './recording-webhook';
import { type Routing } from './routing';
import { FAR_STEPS, type PlannedAlert, type PlannedSilence, type Scenario } from './scenario';

/** Fields of the webhook's body that 0.25 doesn't have yet. */
const NEWER_FIELDS = ['notification_reason', 'routeLabels'];

/** Returns the recordings without what only one of the two versions can send. */
export function omitVersionDifferences({ peer, tocsin }: Recordings): Recordings {
  return {
    peer: { ...peer, requests: peer.requests.map(omitTypeOfMissingBody) },
    tocsin: { ...tocsin, requests: tocsin.requests.map(omitNewerFields) },
  };
}

/** The Go that built 0.25 keeps `Content-Type` when a redirect turns a POST into a GET. */
function omitTypeOfMissingBody(request: RecordedRequest): RecordedRequest {
  if (request.body !== null) return request;
  const { 'content-type': _, ...headers } = request.headers;
  return { ...request, headers };
}

function omitNewerFields(request: RecordedRequest): RecordedRequest {
  if (request.body === null) return request;
  const fields = Object.entries(request.body).filter(([name]) => !NEWER_FIELDS.includes(name));
  return { ...request, body: Object.fromEntries(fields) as Body };
}

/**
 * At a reload, 0.25 flushes groups while it is still filling them and its inhibitor, so chance decides what it sends. This silence, which
 * only the peer gets, is expired after `RELOAD_RACE_STEPS`. The next flush follows within the same step and sees the whole group.
 */
export const RELOAD_RACE_SILENCE: PlannedSilence = {
  key: 'reload race',
  matchers: [{ name: 'scenario', value: '.+', isRegex: true, isEqual: true }],
  endsAtStep: FAR_STEPS,
};

export const RELOAD_RACE_STEPS = 0.1;

/** Keeps anchors out of all notifications. */
export const ANCHOR_SILENCE: PlannedSilence = {
  key: 'anchors',
  matchers: [{ name: 'anchor', value: 'true', isRegex: false, isEqual: true }],
  endsAtStep: FAR_STEPS,
};

/**
 * Returns the scenario with an anchor for each alert: a silenced twin that never resolves, so that no group ever becomes empty.
 *
 * Alertmanager 0.25 keeps the timer of an empty group for up to 30 seconds, whereas later versions and Tocsin start again with
 * `group_wait`. Only slow scenarios can show that, so only they need anchors.
 */
export function addAnchors(scenario: Scenario): Scenario {
  const steps = scenario.steps.map((step, atStep) => {
    const { alerts = [] } = step;
    return { ...step, alerts: [...alerts, ...alerts.map((alert) => toAnchor(alert, atStep))] };
  });
  return { ...scenario, routing: groupWithAnchors(scenario.routing), steps };
}

function toAnchor({ labels }: PlannedAlert, atStep: number): PlannedAlert {
  return { labels: { ...labels, anchor: 'true' }, summary: 'Anchor', startsAtStep: atStep, endsAtStep: FAR_STEPS };
}

/** Spells out `group_by: [...]`, which would give each anchor a group of its own. */
function groupWithAnchors(routing: Routing): Routing {
  const allLabels = ['alertname', 'team', 'severity', 'instance'];
  const spellOut = (route: Routing['parent']) =>
    route.groupBy.includes('...') ? { ...route, groupBy: allLabels } : route;
  return { ...routing, parent: spellOut(routing.parent), children: routing.children.map(spellOut) };
}
