import { describe, expect, it } from 'vitest';
import { FakeAlertSender } from '../sending/fake-alert-sender';
import { aRuleGroup } from '../testing/a-rule-group';
import { anEvaluator } from '../testing/an-evaluator';
import { memoryStore } from '../testing/memory-store';
import { vector } from '../datasource/fake-datasource';

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;
const never = new AbortController().signal;

/** The longest time without sending, minutes. */
function longestGap(sentIn: readonly number[]): number {
  return Math.max(...sentIn.slice(1).map((minute, at) => minute - (sentIn[at] ?? 0)));
}

/**
 * Evaluates a group every minute. The clock is ahead by `aheadMs` in minutes 3 to 5. Returns the outcomes, and the real
 * minutes in which alerts were sent.
 */
async function play(aheadMs: number, restart: boolean, forMs = 0) {
  const disk = memoryStore();
  const sender = new FakeAlertSender();
  const group = aRuleGroup({ rules: [{ forMs }] });
  const start = () => anEvaluator({ disk, sender, resendDelayMs: 2 * MINUTE });
  let evaluator = start();
  const sentIn: number[] = [];
  const outcomes = new Set<string>();
  for (let minute = 0; minute < 14; minute++) {
    if (restart && minute === 6) evaluator = start();
    evaluator.datasource.answer = () => (minute < 12 ? vector({ host: 'a' }) : vector());
    const atMs = DAY + minute * MINUTE + (minute >= 3 && minute < 6 ? aheadMs : 0);
    evaluator.clock.set(atMs);
    const before = sender.sent.length;
    outcomes.add(await evaluator.service.evaluate(group, atMs, never));
    if (sender.sent.length > before) sentIn.push(minute);
  }
  return { outcomes: [...outcomes], sentIn, last: sender.sent.at(-1) };
}

describe('EvaluateGroupService after the clock was set back', () => {
  const resolved = `${(DAY + 12 * MINUTE) / 1_000}s A resolved`;

  it.each([
    [5 * MINUTE, false],
    [5 * MINUTE, true],
    [DAY, false],
    [DAY, true],
  ])('evaluates and sends as before: %i ms, restarted: %s', async (aheadMs, restart) => {
    const undisturbed = await play(0, false);
    const { outcomes, sentIn, last } = await play(aheadMs, restart);
    expect(outcomes).toEqual(['evaluated']);
    // Alerts are sent at least as often.
    expect(longestGap(sentIn)).toBeLessThanOrEqual(longestGap(undisturbed.sentIn));
    expect(last).toBe(undisturbed.last);
    expect(last).toBe(resolved);
  });

  it.each([5 * MINUTE, DAY])('does not restart "for" for long: %i ms', async (aheadMs) => {
    const { sentIn } = await play(aheadMs, false, 4 * MINUTE);
    expect(sentIn[0]).toBeGreaterThanOrEqual(4);
    expect(sentIn[0]).toBeLessThanOrEqual(8);
  });
});
