import { describe, expect, it } from 'vitest';
import type { Escalation, PageOutcome } from '../../storage/notifications/escalation';
import { advanceEscalation, type EscalationInput } from './advance-escalation';

const MINUTE = 60_000;
const steps = [
  { afterMs: 0, names: ['alice'], people: ['alice'] },
  { afterMs: 10 * MINUTE, names: ['bob'], people: ['bob'] },
];

const at = (minute: number, more: Partial<EscalationInput> = {}): EscalationInput => ({
  nowMs: (1_000 + minute) * MINUTE,
  open: 'some',
  acknowledgedMs: -Infinity,
  resolvedMs: -Infinity,
  steps,
  fallback: 'own',
  getOutcome: () => ({ kind: 'accepted' }),
  getSendableMs: (_, pagedMs) => pagedMs,
  countKnown: () => ({ known: 1, unknown: 0 }),
  repeatIntervalMs: 240 * MINUTE,
  reassignments: [],
  heldUntilMs: null,
  ...more,
});

/** Looks at the escalation each minute, and lists who is paged. Everyone is notified immediately that the alert has resolved. */
function play(minutes: number, firingAt: (minute: number) => boolean, more: Partial<EscalationInput> = {}): string[] {
  let escalation: Escalation | null = null;
  const pages: string[] = [];
  for (let minute = 0; minute <= minutes; minute++) {
    const known = firingAt(minute - 1) ? 1 : 0;
    const countKnown = () => ({ known, unknown: 1 - known });
    const next = advanceEscalation(
      escalation,
      at(minute, { open: firingAt(minute) ? 'some' : 'none', countKnown, ...more }),
    );
    escalation = next.escalation;
    for (const [name, reason] of next.pages) pages.push(`${minute} ${name}: ${reason}`);
  }
  return pages;
}

describe('advanceEscalation', () => {
  const always = () => true;
  const failed = (...names: string[]) => ({
    getOutcome: (name: string): PageOutcome =>
      names.includes(name) ? { kind: 'failed', error: '404' } : { kind: 'accepted' },
  });

  it('pages the next person at each step, and the first one again after `repeat_interval`', () => {
    expect(play(300, always)).toEqual(['0 alice: step', '10 bob: step', '250 alice: repeat']);
  });

  it('pages the next person as soon as the first one is unreachable', () => {
    expect(play(300, always, failed('alice'))).toEqual([
      '0 alice: step',
      '1 bob: nobody reached before',
      '241 bob: repeat',
    ]);
  });

  it('starts again ten minutes after a last step in which everyone is unreachable', () => {
    expect(play(35, always, failed('bob'))).toEqual([
      '0 alice: step',
      '10 bob: step',
      '20 alice: step',
      '30 bob: step',
    ]);
  });

  it('pages the receiver of the group if everyone is unreachable, and tries again every ten minutes', () => {
    expect(play(30, always, failed('alice', 'bob'))).toEqual([
      '0 alice: step',
      '1 bob: nobody reached before',
      '2 own: nobody reached',
      '11 alice: step',
      '12 bob: nobody reached before',
      '22 alice: step',
      '23 bob: nobody reached before',
    ]);
  });

  it('skips a step in which no one is on call', () => {
    const [first, second] = steps;
    expect(play(30, always, { steps: [{ ...first!, names: [], people: [] }, second!] })).toEqual([
      '0 bob: nobody reached before',
    ]);
  });

  it("pages the group's receiver after hundreds of steps in which no one is on call", () => {
    const empty = Array.from({ length: 200 }, (_, index) => ({ afterMs: index * MINUTE, names: [], people: [] }));
    expect(play(0, always, { steps: empty })).toEqual(['0 own: nobody reached']);
  });

  it('waits for the time of a first step that does not begin immediately', () => {
    expect(play(60, always, { steps: steps.slice(1) })).toEqual(['10 bob: step']);
  });

  it('pages for each return of an alert, and counts only the time in which it fires', () => {
    expect(play(45, (minute) => minute % 10 < 3)).toEqual([
      '0 alice: step',
      '10 alice: new alerts',
      '20 alice: new alerts',
      '30 alice: new alerts',
      '31 bob: step',
      '40 alice: step',
    ]);
  });

  it('forgets that everyone was unreachable when the alerts have resolved', () => {
    let escalation: Escalation | null = null;
    const look = (minute: number, open: EscalationInput['open']): number | undefined => {
      ({ escalation } = advanceEscalation(escalation, at(minute, { open, ...failed('alice', 'bob') })));
      return escalation?.unreachedMs;
    };
    expect([look(0, 'some'), look(1, 'some'), look(2, 'some'), look(3, 'none')]).toEqual([
      undefined,
      undefined,
      at(2).nowMs,
      undefined,
    ]);
  });

  it('starts from the beginning for an alert that fires again after a long time', () => {
    expect(play(130, (minute) => minute < 3 || minute >= 100)).toEqual([
      '0 alice: step',
      '100 alice: step',
      '110 bob: step',
    ]);
  });

  it.each([
    ["continues if only one person's alerts are acknowledged", ['alice'], 0],
    ["starts again for the remaining alerts if everyone's alerts are acknowledged", ['alice', 'bob'], 12],
  ])('%s', (_, acknowledgedFor, startMinute) => {
    let escalation: Escalation | null = null;
    for (const minute of [0, 1, 10, 11]) ({ escalation } = advanceEscalation(escalation, at(minute)));
    const countKnown = (name: string) =>
      acknowledgedFor.includes(name) ? { known: 0, unknown: 1 } : { known: 1, unknown: 0 };
    // After the last step, a new alert would restart the steps in any case.
    const threeSteps = [...steps, { afterMs: 20 * MINUTE, names: ['carol'], people: ['carol'] }];
    const next = advanceEscalation(escalation, at(12, { steps: threeSteps, acknowledgedMs: at(12).nowMs, countKnown }));
    expect(next.escalation?.startMs).toBe(at(startMinute).nowMs);
  });

  const together = [{ afterMs: 0, names: ['alice', 'bob'], people: ['alice', 'bob'] }];
  const thenCarol = [...together, { afterMs: 10 * MINUTE, names: ['carol'], people: ['carol'] }];
  const paused = { open: 'none' } as const;
  const reassignments = [{ to: 'erin', atMs: at(3).nowMs, wasAcknowledged: true }];

  it.each<[string, EscalationInput[], string[]]>([
    ['someone who has come on call', [at(0), at(2, { steps: thenCarol })], ['bob']],
    [
      'a whole step for a new alert, even if one person was unreachable',
      [
        at(0, { steps: thenCarol }),
        at(2, { steps: thenCarol, ...failed('bob'), countKnown: () => ({ known: 1, unknown: 1 }) }),
      ],
      ['alice', 'bob'],
    ],
    [
      'a whole step again, even if one person was unreachable',
      [at(0, { steps: together }), at(240, { steps: together, ...failed('bob') })],
      ['alice', 'bob'],
    ],
    [
      'again after a pause if the page was not delivered',
      [at(0), at(0.5, { ...paused, getOutcome: () => null }), at(3)],
      ['alice'],
    ],
    [
      'from the first step after everything was acknowledged',
      [at(0), at(1, { ...paused, acknowledgedMs: at(1).nowMs }), at(3)],
      ['alice'],
    ],
    [
      'from the first step after a reassignment during a pause',
      [at(0), at(1, paused), at(3, { reassignments })],
      ['erin', 'alice'],
    ],
    [
      'from the first step after a reassignment at the start of a pause',
      [at(0), at(3, paused), at(4, { reassignments })],
      ['erin', 'alice'],
    ],
    [
      'from the first step after a long pause that a short firing has ended',
      [at(0), at(1, paused), at(101, { resolvedMs: at(100).nowMs })],
      ['alice'],
    ],
    [
      'someone who has come back on call',
      [at(0, { steps: thenCarol }), at(1, { steps: [steps[0]!, thenCarol[1]!] }), at(2, { steps: thenCarol })],
      ['bob'],
    ],
    [
      'from the first step if the clock was set back to before a step that paged no one',
      [0, 10, 5].map((minute) => at(minute, { steps: [steps[0]!, { ...steps[1]!, names: [], people: [] }] })),
      ['alice'],
    ],
    [
      "the group's receiver if the clock was set back by seconds since the last step",
      [at(0, { steps: together }), at(-0.05, { steps: together, ...failed('alice', 'bob') })],
      ['own'],
    ],
    ['a running step without waiting for an assignee', [at(0), at(10, { heldUntilMs: at(14).nowMs })], ['bob']],
    [
      'a delayed first step immediately when the steps start again',
      [0, 10, 20].map((minute) => at(minute, { steps: steps.slice(1), fallback: null, ...failed('bob') })),
      ['bob'],
    ],
  ])('pages %s', (_, flushes, expected) => {
    let escalation: Escalation | null = null;
    for (const input of flushes.slice(0, -1)) ({ escalation } = advanceEscalation(escalation, input));
    expect([...advanceEscalation(escalation, flushes.at(-1)!).pages.keys()]).toEqual(expected);
  });

  it('starts again if the clock was set back', () => {
    const { escalation } = advanceEscalation(null, at(100));
    expect([...advanceEscalation(escalation, at(40)).pages]).toEqual([['alice', 'step']]);
  });
});
