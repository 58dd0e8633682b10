import { fingerprint } from '@tocsin/labels/fingerprint';
import { describe, expect, it } from 'vitest';
import { type Firing, FiringIndex } from './firing';
import { reconcileReplay } from './reconcile-replay';
import { buildRecording, NO_HISTORY } from './recording';

const HOUR_MS = 3_600_000;
const labels = { alertname: 'DiskFull' };
const recordedStart = { startsAtMs: 1_000, receivedAtMs: 2_000, arrivalOrder: 7 };
const replayedStart = { startsAtMs: HOUR_MS, receivedAtMs: HOUR_MS, arrivalOrder: undefined };
const recorded: Firing = {
  ...recordedStart,
  fingerprint: fingerprint(labels),
  labels,
  annotations: {},
  generatorURL: '',
  endsAtMs: Infinity,
  isAbandoned: false,
  noDataChanges: [],
  replay: null,
};

describe('reconcileReplay', () => {
  it.each([
    ['gives an alert from before the replay its recorded start and order', true, recordedStart],
    ['keeps a start that the replay has seen', false, replayedStart],
  ])('%s', (_, isStartUnknown, start) => {
    const replay = { changedLabels: [], formerName: null, isStartUnknown, isDropped: false };
    const replayed = [{ ...recorded, ...replayedStart, replay }];
    const { firings } = reconcileReplay(
      { ...buildRecording(NO_HISTORY), firings: new FiringIndex([recorded]) },
      { firings: { before: replayed, after: replayed }, names: new Set(['DiskFull']), deletedNames: new Set() },
      { fromMs: HOUR_MS, toMs: 2 * HOUR_MS },
    );
    expect([...firings.before.all, ...firings.after.all]).toMatchObject([start, start]);
  });
});
