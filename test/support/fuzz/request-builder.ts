import type { Random } from '../random';
import type { ApiRoute, Schema } from './api-routes';
import type { SeenValues } from './seen-values';

/** A request to one of the routes. */
export interface FuzzedRequest {
  readonly route: ApiRoute;
  /** The path and the query. */
  readonly target: string;
  readonly body?: unknown;
}

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** How far from now the fuzzer's own times are. The longest is just within the limit of a year. */
export const DISTANCES_MS = [HOUR_MS, DAY_MS, 30 * DAY_MS, 365 * DAY_MS];

const DISTANT_TIMES = ['0001-01-01T00:00:00Z', '1970-01-01T00:00:00Z', '2044-02-29T02:30:00Z', '9999-12-31T23:59:59Z'];
const DURATIONS = ['0s', '1ms', '5m', '2h', '7d', '1y', '290y'];
const ODD_STRINGS = ['', '0', '-1', '1e99', '__proto__', '%', '{', 'ü\u0000'];

const TIME_FIELDS = new Set(['at', 'from', 'to', 'until', 'start', 'end', 'time', 'startsAt', 'endsAt']);

/** The sources in `SeenValues` for fields and parameters whose own name isn't the only one. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  alert: ['alertname'],
  alerts: ['fingerprint'],
  after: ['events.id'],
  before: ['events.id'],
  by: ['people.name'],
  cursor: ['next'],
  expr: ['query'],
  group: ['groups.id'],
  insteadOf: ['person'],
  label: ['labels/data'],
  metric: ['__name__'],
  receiver: ['receivers.name'],
  schedule: ['schedules.name'],
};

/** Values for fields that no response has. */
const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  duration: DURATIONS,
  for: DURATIONS,
  step: ['1ms', '1m', '1h', '1y'],
  limit: ['1', '100', '1000'],
  weeks: ['1', '9'],
  location: ['Local', 'UTC', 'Australia/Lord_Howe'],
  template: ['{{ .Status }}', '{{ range .Alerts }}{{ .StartsAt | since }}{{ end }}'],
};

const SCHEDULES = ['0 2 * * tue', '* * * * *', '30 2 29 2 *'];

/** Builds requests that follow a route's description, mostly from values that the server has sent before. */
export class RequestBuilder {
  constructor(
    private readonly seen: SeenValues,
    private readonly random: Random,
  ) {}

  /** With `isMinimal`, the request has only what the route requires. */
  build(route: ApiRoute, isMinimal = false): FuzzedRequest {
    const { parameters = [], requestBody } = route.operation;
    const query = new URLSearchParams();
    let path = route.path;
    for (const { name, in: place, required = false, schema } of parameters) {
      if (place === 'path') path = path.replace(`{${name}}`, encodeURIComponent(this.pickId(route, name)));
      else if (required || (!isMinimal && this.oneIn(3))) query.set(name, String(this.buildValue(route, schema, name)));
    }
    const schema = requestBody?.content['application/json']?.schema;
    const target = query.size === 0 ? path : `${path}?${query.toString()}`;
    return { route, target, body: schema && this.buildValue(route, schema, '') };
  }

  /** Picks a path parameter. For `/groups/{id}`, that is the `id` of something in the response of `/groups`. */
  private pickId({ path }: ApiRoute, name: string): string {
    const [, collection = ''] = /^\/api\/(?:v2|tocsin\/v1)\/([^/]+)/.exec(path) ?? [];
    const field = name === 'name' ? 'name' : 'id';
    const sources = name === 'silenceID' ? ['silences/id'] : [`${collection}/${field}`, `${collection}.${field}`];
    const known = sources.flatMap((source) => this.seen.list(source));
    return known.length === 0 || this.oneIn(10) ? this.random.pick(['job', '0', '__proto__']) : this.random.pick(known);
  }

  private buildValue(route: ApiRoute, reference: Schema, name: string): unknown {
    const schema = route.resolve(reference);
    if (schema.anyOf !== undefined) return this.buildValue(route, this.random.pick(schema.anyOf), name);
    if (schema.enum !== undefined) return this.random.pick(schema.enum);
    const [type] = [schema.type].flat();
    if (type === 'null') return null;
    if (type === 'boolean') return this.oneIn(2);
    if (type === 'array') return [this.buildValue(route, schema.items ?? {}, name)];
    if (type !== 'object') return this.oneIn(20) ? this.random.pick(ODD_STRINGS) : this.buildString(name);
    if (name === 'annotations') return this.oneIn(2) ? {} : { tocsin_repeat: this.random.pick(SCHEDULES) };
    if (schema.properties === undefined) return this.pickLabels();
    const fields = Object.entries(schema.properties).filter(([one]) => schema.required?.includes(one) || this.oneIn(2));
    return Object.fromEntries(fields.map(([field, inner]) => [field, this.buildValue(route, inner, field)]));
  }

  private buildString(name: string): string {
    // A reassignment's `to` is a person.
    if (name === 'to' && this.oneIn(2)) return this.buildString('person');
    if (TIME_FIELDS.has(name)) return this.oneIn(5) ? this.random.pick(DURATIONS) : this.pickTime();
    if (['filter', 'matchers', 'match[]'].includes(name)) {
      const [label, value] = this.random.pick(Object.entries(this.pickLabels()));
      return `{${label}=${JSON.stringify(value)}}`;
    }
    const known = EXAMPLES[name] ?? [name, ...(SOURCES[name] ?? [])].flatMap((source) => this.seen.list(source));
    return known.length === 0 ? 'text' : this.random.pick(known);
  }

  /** Picks a time that the server has sent, give or take a millisecond, or one that is near or very far. */
  private pickTime(): string {
    if (this.oneIn(5)) return this.random.pick(DISTANT_TIMES);
    const seen = this.seen.list('timestamp');
    const atMs =
      seen.length === 0 || this.oneIn(3)
        ? Date.now() + this.random.pick([-1, 1]) * this.random.pick(DISTANCES_MS)
        : Date.parse(this.random.pick(seen)) + this.random.integer(-1, 1);
    return new Date(atMs).toISOString();
  }

  private pickLabels(): Record<string, string> {
    const seen = this.seen.list('labels');
    return seen.length === 0
      ? { alertname: 'Unknown' }
      : (JSON.parse(this.random.pick(seen)) as Record<string, string>);
  }

  private oneIn(count: number): boolean {
    return this.random.integer(1, count) === 1;
  }
}
