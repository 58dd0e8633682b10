import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { randomRuns, testSeeds } from '@tocsin/common/testing/random-runs';
import { DiskRowStore } from '@tocsin/notifier/storage/shared-rows/disk-row.store';
import { NO_TIMELINE } from '@tocsin/notifier/storage/timeline/timeline-event';
import { SeriesService } from '@tocsin/notifier/suppression/silences/recurring.service';
import { getSilenceState } from '@tocsin/notifier/suppression/silences/silence';
import { SILENCES } from '@tocsin/notifier/suppression/silences/silence-store';
import { aSilence } from '@tocsin/notifier/suppression/silences/testing/a-silence';
import {
  anOldSilencesService,
  aSilencesService,
} from '@tocsin/notifier/suppression/silences/testing/a-silences-service';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { describe, expect, it } from 'vitest';
import { type Random, randomFrom } from '../support/random';

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const START_MS = Date.UTC(2027, 0, 1);
const END_MS = Date.UTC(2029, 0, 1);

/** Their clocks change at night, at midnight, by half an hour, or never. */
const ZONES = ['Europe/Berlin', 'America/New_York', 'America/Santiago', 'Australia/Lord_Howe', 'Asia/Kathmandu'];

/** A cron expression, and the same schedule as a test of a wall-clock time that is given as a UTC date. */
interface Schedule {
  readonly cron: string;
  readonly hours: readonly number[];
  readonly minute: number;
  readonly isOnDay: (day: Date) => boolean;
}

function drawSchedule(random: Random): Schedule {
  const weekday = random.integer(0, 6);
  const dayOfMonth = random.integer(1, 31);
  const nth = random.integer(1, 4);
  const isWeekday = (day: Date) => day.getUTCDay() === weekday;
  const days: [string, Schedule['isOnDay']][] = [
    ['* * *', () => true],
    ['* * mon-fri', (day) => day.getUTCDay() % 6 !== 0],
    ['* * sun', (day) => day.getUTCDay() === 0],
    [`${dayOfMonth} * *`, (day) => day.getUTCDate() === dayOfMonth],
    [`${dayOfMonth} * ${weekday}`, (day) => day.getUTCDate() === dayOfMonth || isWeekday(day)],
    [`* * ${weekday}#${nth}`, (day) => isWeekday(day) && Math.ceil(day.getUTCDate() / 7) === nth],
    ['* * 0L', (day) => day.getUTCDay() === 0 && new Date(day.getTime() + 7 * DAY_MS).getUTCDate() <= 7],
  ];
  const hours: [string, number[]][] = [
    ['2', [2]],
    ['1', [1]],
    ['23', [23]],
    ['2,14', [2, 14]],
    ['*/12', [0, 12]],
  ];
  const [dayFields, isOnDay] = random.pick(days);
  const [hourField, selectedHours] = random.pick(hours);
  const minute = random.pick([0, 15, 30, 45]);
  return { cron: `${minute} ${hourField} ${dayFields}`, hours: selectedHours, minute, isOnDay };
}

/** The reference: a wall-clock time comes at the first instant at which the clock shows it or a later time. */
function listStarts({ hours, minute, isOnDay }: Schedule, timeZone: string): number[] {
  const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  const readClock = (ms: number): number => Date.parse(`${format.format(ms).replace(' ', 'T')}Z`);
  const starts: number[] = [];
  for (let dayMs = START_MS + DAY_MS; dayMs < END_MS + 200 * DAY_MS; dayMs += DAY_MS) {
    if (!isOnDay(new Date(dayMs))) continue;
    for (const wallMs of hours.map((hour) => dayMs + (60 * hour + minute) * MINUTE_MS)) {
      const offsets = [wallMs - DAY_MS, wallMs + DAY_MS].map((ms) => readClock(ms) - ms);
      let ms = wallMs - Math.max(...offsets);
      while (readClock(ms) < wallMs) ms += 15 * MINUTE_MS;
      starts.push(ms);
    }
  }
  return starts;
}

interface Occurrence {
  readonly startsAtMs: number;
  readonly endsAtMs: number;
  readonly comment: string;
}

function openNotifier(disk: MemoryStore, clock: FakeClock) {
  const store = new DiskRowStore(SILENCES, disk);
  const silences = aSilencesService(clock, { store });
  return { store, silences, series: new SeriesService(store, NO_TIMELINE, clock, nullLog) };
}

async function simulate(seed: number, zone: string): Promise<void> {
  const random = randomFrom(seed * ZONES.length + ZONES.indexOf(zone));
  const schedule = drawSchedule(random);
  const starts = listStarts(schedule, zone);
  const drawLength = (): number => random.integer(1, 600) * MINUTE_MS;
  let lengthMs = drawLength();
  let comment = 'first';
  const findOccurrence = (afterMs: number): Occurrence => {
    const startsAtMs = starts.find((ms) => ms > afterMs) ?? NaN;
    return { startsAtMs, endsAtMs: startsAtMs + lengthMs, comment };
  };
  const clock = new FakeClock(START_MS);
  const disk = new MemoryStore();
  let notifier = openNotifier(disk, clock);
  let active: Occurrence[] = [];
  let pending = findOccurrence(START_MS);
  const annotations = { tocsin_repeat: schedule.cron, tocsin_repeat_location: zone };
  await notifier.silences.set(aSilence({ id: '', ...pending, annotations }));
  const listLive = () =>
    [...notifier.store.values()]
      .filter((silence) => getSilenceState(silence, clock.nowMs()) !== 'expired')
      .sort((a, b) => a.startsAtMs - b.startsAtMs);

  while (pending.startsAtMs < END_MS) {
    const isDowntime = random.integer(1, 40) === 1;
    const nowMs = pending.startsAtMs + (isDowntime ? random.integer(0, 10 * 96) * 15 * MINUTE_MS : 0);
    clock.set(nowMs);
    if (isDowntime) notifier = openNotifier(disk, clock);
    await anOldSilencesService(clock, notifier.store).deleteOld();
    await notifier.series.continueAll();
    const underWay = findOccurrence(nowMs - lengthMs);
    active = underWay.startsAtMs <= nowMs ? [underWay] : [];
    pending = findOccurrence(nowMs);

    const [firstRow, pendingRow] = [listLive().at(0), listLive().at(-1)];
    const action = random.integer(1, 12);
    if (action === 1 && active.length > 0 && firstRow !== undefined) {
      await notifier.silences.expire(firstRow.id);
      active = [];
    } else if (action <= 4 && pendingRow !== undefined) {
      if (action === 2) lengthMs = drawLength();
      comment = `edited at ${nowMs}`;
      // The third action skips an occurrence, and the fourth replaces the silence.
      pending = findOccurrence(action === 3 ? pending.startsAtMs : nowMs);
      const matcherSets = action === 4 ? [[{ name: 'job', op: '=' as const, value: comment }]] : pendingRow.matcherSets;
      await notifier.silences.set({
        ...pendingRow,
        ...pending,
        matcherSets,
        annotations: random.pick([{}, annotations]),
      });
    }
    expect(listLive(), `"${schedule.cron}" at ${new Date(nowMs).toISOString()}`).toMatchObject([...active, pending]);
  }
}

describe.each(ZONES)('a random recurring silence in %s', (zone) => {
  it.each(testSeeds(randomRuns(10)))(
    'agrees with the reference for two years of restarts and edits (seed %d)',
    (seed) => simulate(seed, zone),
    60_000,
  );
});
