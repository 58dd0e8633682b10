/** The response to `GET /api/tocsin/v1/routes`. Times are RFC 3339, durations are written as in Prometheus: `5m`. */
export interface Routes {
  /** The root. */
  readonly route: Route;
  readonly timeIntervals: readonly TimeInterval[];
}

/** A route with all its settings, including inherited ones. */
export interface Route {
  readonly id: string;
  readonly receiver: string;
  /** The route's matchers, such as `severity="critical"`. */
  readonly matchers: readonly string[];
  readonly continue: boolean;
  /** Label names, or `['...']` to group by all labels. */
  readonly groupBy: readonly string[];
  readonly groupWait: string;
  readonly groupInterval: string;
  readonly repeatInterval: string;
  readonly muteTimeIntervals: readonly string[];
  readonly activeTimeIntervals: readonly string[];
  /** Whether a time interval mutes the route now. */
  readonly isMutedByTime: boolean;
  /** Number of groups, without those of child routes. */
  readonly groups: number;
  /** The number of alerts in these groups, including those that have resolved since the last notification. */
  readonly alerts: number;
  /** Child routes. */
  readonly routes: readonly Route[];
}

/** A named entry of `time_intervals` in the configuration. */
export interface TimeInterval {
  readonly name: string;
  /** Whether the current time falls within this time interval. */
  readonly isActive: boolean;
  /** The entries that define the interval, as written in the configuration file, but with months as numbers. */
  readonly elements: readonly Readonly<Record<string, unknown>>[];
  /** The periods during which the interval is active, from a day ago to eight days ahead. */
  readonly spans: readonly { readonly from: string; readonly to: string }[];
}
