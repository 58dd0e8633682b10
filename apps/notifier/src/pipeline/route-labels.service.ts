import type { Log } from '@tocsin/common/log/log';
import type { Labels } from '@tocsin/labels/label-set';
import { madeUpNotification } from '../receivers/templates/examples';
import { NotificationFacts } from '../receivers/templates/notification-facts';
import { haveTemplates, type RenderedLabels, renderRouteLabels } from '../receivers/templates/render-route-labels';
import type { Route } from '../routing/route';
import type { ActiveConfig } from './active-config';
import type { RouteLabelsOf } from './groups';
import { notifiedAlert } from './steps/flush';

/** Renders the labels of routes. A label whose template fails is left out; the log has one line for each new error. */
export function routeLabelsFor(
  active: Pick<ActiveConfig, 'config'>,
  externalUrl: () => string,
  log: Log,
): RouteLabelsOf {
  const failures = new LabelFailures(log);
  return (group, members, nowMs) => {
    const { id, route } = group;
    if (!haveTemplates(route.labels)) return route.labels;
    const notification = madeUpNotification({
      // The notification has not been decided yet. Source: Alertmanager, `getRouteLabels`.
      reason: 'unknown',
      groupKey: group.key,
      groupLabels: group.labels,
      alerts: members.map((alert) => notifiedAlert(alert, nowMs)),
    });
    const facts = new NotificationFacts(notification, route.receiver, externalUrl());
    const rendered = renderRouteLabels(route.labels, facts, active.config.templates.go);
    failures.report(route, id, rendered);
    return rendered.labels;
  };
}

interface LabelFailure {
  readonly error: string;
  readonly groupId: string;
}

/** Logs the same error of a label once for all groups of a route. */
class LabelFailures {
  /** By label name. Weak, so that routes of previous configurations can be collected. */
  private readonly known = new WeakMap<Route, Map<string, LabelFailure>>();

  constructor(private readonly log: Log) {}

  report(route: Route, groupId: string, { labels, failed }: RenderedLabels): void {
    const known = this.known.get(route) ?? new Map<string, LabelFailure>();
    this.forgetFixed(known, groupId, labels);
    for (const { name, error } of failed) {
      if (known.get(name)?.error === error) continue;
      known.set(name, { error, groupId });
      this.log.error('failed to render route label', { label: name, receiver: route.receiver, err: error });
    }
    if (known.size > 0) this.known.set(route, known);
    else this.known.delete(route);
  }

  /** Only a success in the group that failed counts: in other groups the label may never have failed. */
  private forgetFixed(known: Map<string, LabelFailure>, groupId: string, labels: Labels): void {
    for (const [name, failure] of known) {
      if (failure.groupId === groupId && Object.hasOwn(labels, name)) known.delete(name);
    }
  }
}
