import { randomUUID } from 'node:crypto';
import { type PostableSilence, REPEAT, REPEAT_LOCATION, type SavedSilence, type Silence } from '@tocsin/api/silences';
import { indexBy } from '@tocsin/common/collections';
import { isRecord, parseJson } from '@tocsin/common/json';
import { ascending } from '@tocsin/common/order';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { LOCAL, type Zone } from '@tocsin/go/time/zone';
import { matcherFromApi, matcherToApi } from '@tocsin/labels/matchers/api-matcher';
import { formatMatcher } from '@tocsin/labels/matchers/matcher';
import { callNotifier, callServer, listFromNotifier } from '../client/call-api';
import { printWarnings } from '../client/print-warnings';
import { forEachId, parseMatcherArguments, parsePairs, getUserName } from '../command-line/arguments';
import { type Console, type RunCommand, UsageError } from '../command-line/command';
import { formatTableTime } from '../command-line/local-time';
import type { FlagValues } from '../command-line/parse-flags';
import { describeInput, failToRead, readInput } from '../command-line/read-input';
import { formatOutput, formatTitledTable, toLines } from '../command-line/text-output';
import { readTimeFlag, readZone } from '../command-line/time-flags';

/**
 * Builds a silence from the command line. `user` is the default author. Throws a `UsageError` for invalid arguments.
 */
export function parseSilenceArguments(
  flags: FlagValues,
  args: readonly string[],
  nowMs: number,
  user: string,
): PostableSilence {
  const zone = readSilenceZone(flags);
  const startMs = readTimeFlag(flags, 'start', { ms: nowMs, side: 'after', zone }) ?? nowMs;
  const endMs = readEndMs(flags, startMs, nowMs, zone) ?? startMs + durationFlagMs(flags);
  checkOrder(startMs, endMs);
  return { ...parseSilenceContent(flags, args, user), ...formatPeriod(startMs, endMs) };
}

/** A silence without its times. */
export type SilenceContent = Omit<PostableSilence, 'startsAt' | 'endsAt'>;

/** Converts epoch ms to the times of a silence. */
export function formatPeriod(startMs: number, endMs: number): Pick<Silence, 'startsAt' | 'endsAt'> {
  return { startsAt: formatRfc3339Millis(startMs), endsAt: formatRfc3339Millis(endMs) };
}

/**
 * Like `parseSilenceArguments`, but reads no times. Throws a `UsageError` if a matcher or annotation is invalid, or if
 * a required comment is missing.
 */
export function parseSilenceContent(flags: FlagValues, args: readonly string[], user: string): SilenceContent {
  const matchers = parseMatcherArguments(args).map(matcherToApi);
  const comment = flags.text('comment');
  if (comment === '' && flags.isOn('require-comment')) {
    throw new UsageError('comment required: --comment=TEXT (or --no-require-comment)');
  }
  return {
    matchers,
    createdBy: flags.isSet('author') ? flags.text('author') : user,
    comment,
    annotations: parsePairs(flags.texts('annotation'), 'annotations'),
  };
}

/** Runs `tocsin silence list`, which works like `amtool silence query`. */
export const querySilences: RunCommand = async (flags, args, console) => {
  const silences = await fetchSilences(flags, args, flags.isOn('expired') ? ['active', 'pending'] : ['expired']);
  const nowMs = Date.now();
  const selected = silences.filter((silence) => isSelected(silence, flags, nowMs));
  console.out(formatSilences(flags, selected));
  return 0;
};

/** Returns the silences that contain the matchers in `args`. Some Alertmanager versions ignore `omittedStates`. */
export function fetchSilences(
  flags: FlagValues,
  args: readonly string[],
  omittedStates: readonly Silence['status']['state'][],
): Promise<Silence[]> {
  const query = new URLSearchParams(
    parseMatcherArguments(args).map((matcher): [string, string] => ['filter', formatMatcher(matcher)]),
  );
  for (const state of omittedStates) query.set(state, 'false');
  return listFromNotifier<Silence>(flags, `/api/v2/silences?${query}`);
}

/**
 * Returns whether a silence passes the filter flags. Whether it has expired is checked here too, because some
 * Alertmanager versions ignore the request's state parameters.
 */
function isSelected({ id, createdBy, endsAt }: Silence, flags: FlagValues, nowMs: number): boolean {
  const leftMs = Date.parse(endsAt) - nowMs;
  const withinMs = flags.isSet('within') ? flags.durationMs('within') : Infinity;
  return (
    (flags.isOn('expired') ? leftMs <= 0 : leftMs >= 0) &&
    Math.abs(leftMs) <= withinMs &&
    (!flags.isSet('created-by') || createdBy === flags.text('created-by')) &&
    (!flags.isSet('id') || id === flags.text('id'))
  );
}

/** Runs `tocsin silence update`, which works like `amtool silence update`. */
export const updateSilences: RunCommand = async (flags, ids, console) => {
  const updated: Silence[] = [];
  const code = await forEachId(ids, console, async (id) => {
    const current = await callNotifier<Silence>(flags, { path: silencePath(id) });
    const silence = updatedSilence(current, flags);
    updated.push({ ...silence, id: await postSilence(flags, toPostableSilence(silence), console) });
  });
  if (updated.length > 0) console.out(formatSilences(flags, updated));
  return code;
};

/** Returns the silence with the times and comment that the flags set. Throws a `UsageError` for invalid flags. */
function updatedSilence(silence: Silence, flags: FlagValues): Silence {
  const nowMs = Date.now();
  const startMs = readTimeFlag(flags, 'start', { ms: nowMs, side: 'after' }) ?? Date.parse(silence.startsAt);
  const defaultEndMs = flags.isSet('duration') ? startMs + durationFlagMs(flags) : Date.parse(silence.endsAt);
  const endMs = readEndMs(flags, startMs, nowMs, LOCAL) ?? defaultEndMs;
  checkOrder(startMs, endMs);
  return {
    ...silence,
    ...formatPeriod(startMs, endMs),
    comment: flags.isSet('comment') ? flags.text('comment') : silence.comment,
  };
}

export async function expireSilence(flags: FlagValues, id: string, console: Console): Promise<void> {
  const body = await callServer(flags, { method: 'DELETE', path: `${silencePath(id)}${changedBy()}` });
  printWarnings(parseJson(body), console);
}

/** Returns the query string that records who changed a silence. Alertmanager ignores it. */
function changedBy(): string {
  const name = getUserName();
  return name === '' ? '' : `?${new URLSearchParams({ changedBy: name })}`;
}

export function silencePath(id: string): string {
  return `/api/v2/silence/${encodeURIComponent(id)}`;
}

/** Removes the fields that only the server sets. */
export function toPostableSilence(silence: Silence): PostableSilence {
  const { status: _, updatedAt: __, changedBy: ___, login: ____, ...postable } = silence;
  return postable;
}

/**
 * Creates or updates a silence, and returns its ID. Updating an expired silence gives it a new ID.
 *
 * To retry a creation, pass the same `key` again. This function never retries, because Alertmanager ignores the key.
 */
export async function postSilence(
  flags: FlagValues,
  body: PostableSilence,
  console: Console,
  key: string = randomUUID(),
): Promise<string> {
  const path = `/api/v2/silences${body.id === undefined ? '' : changedBy()}`;
  const headers = body.id === undefined ? { 'idempotency-key': key } : {};
  const call = { method: 'POST', path, headers, body } as const;
  const saved = await callNotifier<SavedSilence>(flags, call);
  printWarnings(saved, console);
  return saved.silenceID;
}

/** Returns the time zone in which `tocsin silence add` reads times: that of the schedule, or else the user's. */
export function readSilenceZone(flags: FlagValues): Zone {
  return flags.isSet('location') || flags.isSet('repeat') ? readZone(flags) : LOCAL;
}

/** Reads `--end`, which counts from the start unless that is in the past. Null if the flag is not set. */
function readEndMs(flags: FlagValues, startMs: number, nowMs: number, zone: Zone): number | null {
  return readTimeFlag(flags, 'end', { ms: Math.max(startMs, nowMs), side: 'after', zone });
}

/** Returns the value of `--duration`. Throws a `UsageError` if it is 0. */
export function durationFlagMs(flags: FlagValues): number {
  const ms = flags.durationMs('duration');
  if (ms === 0) throw new UsageError('silence duration must be greater than 0');
  return ms;
}

function checkOrder(startMs: number, endMs: number): void {
  if (startMs > endMs) throw new UsageError('silence cannot start after it ends');
}

/** Updates the silences that the server has, and creates the others. Source: `amtool silence import`. */
export const importSilences: RunCommand = async (flags, files, console) => {
  const silences = indexBy((await Promise.all(files.map(readSilences))).flat(), 'id');
  const existing = await listFromNotifier<Silence>(flags, '/api/v2/silences');
  const known = new Set(existing.map(({ id }) => id));
  return forEachId([...silences.keys()], console, async (id) => {
    const silence = silences.get(id);
    if (silence === undefined) return;
    const { id: _, ...created } = toPostableSilence(silence);
    console.out(`${await postSilence(flags, known.has(id) ? { ...created, id } : created, console)}\n`);
  });
};

async function readSilences(file: string): Promise<readonly Silence[]> {
  const text = await readInput(file).catch(failToRead(file));
  const silences = parseJson(text);
  if (Array.isArray(silences) && silences.every(hasId)) return silences;
  throw new UsageError(`${describeInput(file)}: expected the output of 'tocsin silence list --output=json'`);
}

/** Checks only that a value has an `id`, because the server validates a silence's other fields. */
function hasId(value: unknown): value is Silence {
  return isRecord(value) && typeof value['id'] === 'string';
}

/** Formats silences according to `--quiet` and `--output`, sorted by when they expire. */
function formatSilences(flags: FlagValues, silences: readonly Silence[]): string {
  const sorted = silences.toSorted(ascending(({ endsAt }) => Date.parse(endsAt)));
  if (flags.isOn('quiet')) return toLines(sorted.map(({ id }) => id));
  return formatOutput(flags, sorted, silenceTable);
}

/** Formats silences as a table. The columns for the schedule and the login appear only if a silence has one. */
function silenceTable(silences: readonly Silence[]): string {
  if (silences.length === 0) return 'No silences.\n';
  const nowMs = Date.now();
  const rows = silences.map((silence) => [
    silence.id,
    silence.matchers.map(matcherFromApi).map(formatMatcher).join(' '),
    describeState(silence, nowMs),
    formatTableTime(silence.startsAt),
    formatTableTime(silence.endsAt),
    describeSchedule(silence),
    silence.createdBy,
    silence.login ?? '',
    silence.comment,
  ]);
  const header = ['ID', 'MATCHERS', 'STATE', 'FROM', 'UNTIL', 'REPEATS', 'BY', 'LOGIN', 'COMMENT'];
  return formatTitledTable([header, ...rows], { optional: ['REPEATS', 'LOGIN'] });
}

/** Derives the state from the times, because `silence update` prints silences whose `status` is from before the update. */
function describeState({ startsAt, endsAt }: Silence, nowMs: number): string {
  if (Date.parse(endsAt) <= nowMs) return 'expired';
  return Date.parse(startsAt) > nowMs ? 'pending' : 'active';
}

/** Returns a schedule such as `"0 2 * * tue" in UTC`, or an empty string if the silence doesn't repeat. */
export function describeSchedule({ annotations = {} }: Pick<PostableSilence, 'annotations'>): string {
  const { [REPEAT]: cron, [REPEAT_LOCATION]: location = 'UTC' } = annotations;
  return cron === undefined ? '' : `"${cron}" in ${location}`;
}
