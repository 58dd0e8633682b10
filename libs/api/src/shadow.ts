/** The response of `GET /api/tocsin/v1/shadow`: how a shadow compares with the Alertmanager that it follows. */
export interface ShadowReport {
  /** The URL of each replica, without credentials. */
  readonly alertmanagers: readonly string[];
  /** When the report began, RFC 3339: at the first start, or at the last change of the configuration. */
  readonly since: string;
  /** Whether a change of the configuration has made the report start over. */
  readonly isSinceConfigChange: boolean;
  /** Whether any alert has been compared since then. If not, the lack of differences proves nothing. */
  readonly hasCompared: boolean;
  /** When the shadow last read Alertmanager, RFC 3339. */
  readonly checkedAt: string;
  /** Whether any replica responded to the last poll. If not, the shadow's alerts and silences may be out of date. */
  readonly isReachable: boolean;
  /** How many times an alert started firing, including the alerts that were firing at the start. */
  readonly alerts: number;
  /** The total length of all gaps, including those that are no longer listed. */
  readonly notComparedSeconds: number;
  /** The last 100 periods in which nothing was compared, oldest first. */
  readonly gaps: readonly ShadowGap[];
  /** Approximate counts by kind of integration, such as `slack`. Kinds without notifications are left out. */
  readonly notifications: Readonly<Record<string, ShadowCounts>>;
  /** The last 1,000 differences, oldest first. A difference that recurs is listed once. */
  readonly differences: readonly ShadowDifference[];
  /** How many older differences are no longer listed. */
  readonly omittedDifferences: number;
  /** Sentences about what makes this report incomplete or misleading, and what to do about it. */
  readonly warnings: readonly string[];
}

/** How many notifications Alertmanager sent, and how many Tocsin would have sent. */
export interface ShadowCounts {
  readonly alertmanager: number;
  readonly tocsin: number;
}

/** A period in which the shadow compared nothing. Its times are in RFC 3339. */
export interface ShadowGap {
  readonly from: string;
  readonly to: string;
  /** Alertmanager was `unreachable`, the shadow was `stopped`, or Tocsin rejected the `configuration`. */
  readonly reason: 'unreachable' | 'stopped' | 'configuration';
}

/** Something that Tocsin would have done differently from Alertmanager. */
export interface ShadowDifference {
  /** When the shadow first reported it, RFC 3339. */
  readonly at: string;
  /**
   * What differs: whether an alert is silenced or inhibited (`suppression`), its `receivers`, only its `grouping`,
   * whether the `alert` or the `configuration` is accepted, or a `notification` that Alertmanager never sends.
   */
  readonly kind: 'suppression' | 'receivers' | 'grouping' | 'alert' | 'configuration' | 'notification';
  /** The labels of an alert or of a notification's group, or `the configuration`. */
  readonly subject: string;
  /** What Alertmanager did, such as `active in db {alertname="DiskFull"}`. */
  readonly alertmanager: string;
  /** What Tocsin would have done. */
  readonly tocsin: string;
  /** The labels of the alert. Absent if the subject isn't an alert. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The fingerprint of the alert. Absent if the subject isn't an alert that Tocsin accepts. */
  readonly fingerprint?: string | undefined;
}
