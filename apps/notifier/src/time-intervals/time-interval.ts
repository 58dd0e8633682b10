/** Includes both ends. */
export interface Range {
  readonly begin: number;
  readonly end: number;
}

/** An element of a named interval. It contains a time if each field that is not null does. Source: Alertmanager
 *  `timeinterval.TimeInterval`. */
export interface TimeInterval {
  /** Minutes since local midnight; excludes the end, which may be 1440. */
  readonly times: readonly Range[] | null;
  /** 0 is Sunday. From Friday to Monday: `{ begin: 5, end: 1 }`. */
  readonly weekdays: readonly Range[] | null;
  /** 1 … 31, or -1 (the last day) … -31. */
  readonly daysOfMonth: readonly Range[] | null;
  /** 1 … 12. */
  readonly months: readonly Range[] | null;
  readonly years: readonly Range[] | null;
  /** IANA name, `UTC` or `Local`; null: UTC. */
  readonly location: string | null;
}

/** The elements of each named interval. The interval contains a time if one of its elements does. */
export type TimeIntervals = ReadonlyMap<string, readonly TimeInterval[]>;

/** Index 0 is Sunday. */
export const WEEKDAYS: readonly string[] = [
  'sunday',
  'monday',
  'tuesday',
  'wednesday',
  'thursday',
  'friday',
  'saturday',
];

/** Index 0 is January. */
export const MONTHS: readonly string[] = [
  'january',
  'february',
  'march',
  'april',
  'may',
  'june',
  'july',
  'august',
  'september',
  'october',
  'november',
  'december',
];
