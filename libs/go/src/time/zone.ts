import { type Result, toFailure } from '../failure';

/** Offset and abbreviation of a time zone at an instant. */
export interface ZoneOffset {
  readonly offsetSec: number;
  /** Such as `CEST` or `+03`; '' if the zone has none. */
  readonly abbreviation: string;
}

/** Go's `time.Location`. */
export interface Zone {
  /** `UTC`, `Local`, an IANA name, or that of a fixed zone. Source: Go `Location.String`. */
  readonly name: string;
  at(epochSec: number): ZoneOffset;
}

export const UTC: Zone = { name: 'UTC', at: () => utcReading };
const utcReading: ZoneOffset = { offsetSec: 0, abbreviation: 'UTC' };

/** Creates a time zone with a constant UTC offset. Source: Go's `time.FixedZone`. */
export function fixedZone(name: string, offsetSec: number): Zone {
  const reading = { offsetSec, abbreviation: name };
  return { name, at: () => reading };
}

type LoadedZone = Result<{ zone: Zone }>;

/**
 * Loads a time zone by its IANA name. `''` means UTC, and `Local` means this machine's zone. An unknown name returns
 * Go's error text. Source: Go's `time.LoadLocation`.
 */
export function loadZone(name: string): LoadedZone {
  if (name === '' || name === 'UTC') return { ok: true, zone: UTC };
  if (name === 'Local') return { ok: true, zone: LOCAL };
  if (name.includes('..') || /^[/\\]/.test(name)) return toFailure('time: invalid location name');
  const known = loaded.get(name);
  if (known !== undefined) return { ok: true, zone: known };
  const zone = ianaZone(name);
  if (zone === null) return toFailure(`unknown time zone ${name}`);
  if (loaded.size < maxLoaded) loaded.set(name, zone);
  return { ok: true, zone };
}

/** Creates the process's time zone, which Go calls `Local`. Without an IANA name, its abbreviations are numeric. */
export function localZone(ianaName: string | undefined): Zone {
  const zone = ianaName === undefined ? null : loadZone(ianaName);
  return { name: 'Local', at: zone?.ok ? (epochSec) => zone.zone.at(epochSec) : readProcessZone };
}

function readProcessZone(epochSec: number): ZoneOffset {
  const inRange = Math.min(Math.max(epochSec, -maxDateSec), maxDateSec);
  const offsetSec = -60 * new Date(inRange * 1000).getTimezoneOffset();
  return offsetSec === 0 ? utcReading : { offsetSec, abbreviation: numericAbbreviation(offsetSec) };
}

const loaded = new Map<string, Zone>();
/** The cache limit. There are fewer zones than this, but an alias has many spellings, such as `US/PACIFIC`. */
const maxLoaded = 1_000;

/** Names that Intl accepts but the IANA database lacks: abbreviations such as `PST`, offsets, and lowercase parts. */
const NOT_IANA = /^(?!CET|EET|EST|GMT|HST|MET|MST|PRC|ROC|ROK|UCT|WET)\w{3}$|^SystemV|(?:^|\/)[^A-Z]/;

function ianaZone(name: string): Zone | null {
  if (NOT_IANA.test(name)) return null;
  try {
    const offsets = new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
    // Names are case-sensitive in Go, but not in Intl.
    const { timeZone } = offsets.resolvedOptions();
    if (timeZone !== name && timeZone.toLowerCase() === name.toLowerCase()) return null;
    return new IanaZone(name, offsets);
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

const maxDateSec = 8.64e12;
/** Since 1970, offsets have only changed at multiples of 15 minutes. */
const bucketSec = 900;
const maxBuckets = 256;

class IanaZone implements Zone {
  private readonly known = new Map<number, ZoneOffset>();
  private longNames: Intl.DateTimeFormat | undefined;

  constructor(
    readonly name: string,
    private readonly offsets: Intl.DateTimeFormat,
  ) {}

  at(epochSec: number): ZoneOffset {
    if (epochSec < 0) return this.read(epochSec);
    const bucket = Math.floor(epochSec / bucketSec);
    const known = this.known.get(bucket);
    if (known !== undefined) return known;
    const reading = this.read(epochSec);
    if (this.known.size >= maxBuckets) this.known.clear();
    this.known.set(bucket, reading);
    return reading;
  }

  private read(epochSec: number): ZoneOffset {
    const date = new Date(Math.min(Math.max(epochSec, -maxDateSec), maxDateSec) * 1000);
    const offsetSec = parseOffset(this.offsets.format(date));
    const find = (): string => this.abbreviationAt(date, offsetSec);
    let found: string | undefined;
    return {
      offsetSec,
      // Computed lazily, because schedules read thousands of offsets but no abbreviations.
      get abbreviation() {
        return (found ??= find());
      },
    };
  }

  private abbreviationAt(date: Date, offsetSec: number): string {
    // Intl treats the GMT zones as aliases of UTC, so it would give them the abbreviation `UTC`.
    if (offsetSec === 0 && /GMT|Greenwich/.test(this.name)) return 'GMT';
    this.longNames ??= new Intl.DateTimeFormat('en-US', { timeZone: this.name, timeZoneName: 'long' });
    return findAbbreviation(this.longNames.format(date).split(', ')[1] ?? '') ?? numericAbbreviation(offsetSec);
  }
}

/** The offset at the end of `1/31/2024, GMT-04:56:02`, in seconds. */
function parseOffset(text: string): number {
  const [, sign, hours = '0', minutes = '0', seconds = '0'] =
    /GMT(?:([+-])(\d+)(?::(\d+))?(?::(\d+))?)?$/.exec(text) ?? [];
  const size = Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
  return sign === '-' ? -size : size;
}

function numericAbbreviation(offsetSec: number): string {
  // Only local mean time, which was used before time zones, had seconds.
  if (offsetSec % 60 !== 0) return 'LMT';
  const minutes = Math.abs(offsetSec) / 60;
  const two = (value: number): string => String(value).padStart(2, '0');
  const rest = minutes % 60;
  return `${offsetSec < 0 ? '-' : '+'}${two(Math.floor(minutes / 60))}${rest === 0 ? '' : two(rest)}`;
}

/** The time zone of this process. Source: Go `time.Local`. */
export const LOCAL: Zone = {
  name: 'Local',
  at: (epochSec) => {
    // Load lazily: time zone data takes a tenth of the startup time, and many commands don't need it.
    local ??= localZone(getProcessZoneName());
    return local.at(epochSec);
  },
};
let local: Zone | null = null;

/**
 * Returns a name of the zone that means the same to `Intl` and on another machine. `Local` becomes this process's IANA
 * name, or `UTC` if it has none.
 */
export function toIanaName({ name }: Zone): string {
  if (name !== 'Local') return name;
  const own = getProcessZoneName();
  return own !== undefined && loadZone(own).ok ? own : 'UTC';
}

/** Returns the process's IANA zone name. Despite Intl's types, it is undefined for a `TZ` such as `CST-8`. */
function getProcessZoneName(): string | undefined {
  return new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/**
 * Maps Intl's English zone names, minus the words "Standard" and "Time", to IANA abbreviations. The table is needed
 * because Intl only knows the abbreviations of a locale's own region. Zones that aren't listed have no abbreviation in
 * the IANA database either, and are printed as an offset such as `+03`.
 */
const TABLE = `Alaska AKST, Alaska Daylight AKDT, American Samoa SST, Atlantic AST, Atlantic Daylight ADT,
  Australian Central ACST, Australian Central Daylight ACDT, Australian Eastern AEST, Australian Eastern Daylight AEDT,
  Australian Western AWST, British Summer BST, Central CST, Central Daylight CDT, Central Africa CAT,
  Central European CET, Central European Summer CEST, Central Indonesia WITA, Chamorro ChST, China CST,
  Coordinated Universal UTC, Cuba CST, Cuba Daylight CDT, East Africa EAT, Eastern EST, Eastern Daylight EDT,
  Eastern European EET, Eastern European Summer EEST, Eastern Indonesia WIT, Greenwich Mean GMT, Hawaii-Aleutian HST,
  Hawaii-Aleutian Daylight HDT, Hong Kong HKT, India IST, Irish IST, Israel IST, Israel Daylight IDT, Japan JST,
  Korean KST, Mexican Pacific MST, Moscow MSK, Mountain MST, Mountain Daylight MDT, New Zealand NZST,
  New Zealand Daylight NZDT, Newfoundland NST, Newfoundland Daylight NDT, Pacific PST, Pacific Daylight PDT,
  Pakistan PKT, Philippine PST, South Africa SAST, Taipei CST, Taiwan CST, West Africa WAT, Western European WET,
  Western European Summer WEST, Western Indonesia WIB, Yukon MST`;

const ABBREVIATIONS = new Map(
  TABLE.split(',').map((row) => {
    const words = row.trim().split(' ');
    return [words.slice(0, -1).join(' '), words.at(-1)];
  }),
);

/** `CEST` for `Central European Summer Time`. */
function findAbbreviation(longName: string): string | undefined {
  return ABBREVIATIONS.get(longName.replace(/(?: Standard)? Time$/, ''));
}
