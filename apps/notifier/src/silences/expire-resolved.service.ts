import { type Log } from '@tocsin/common/log/log';
import { type Clock } from '@tocsin/common/time/clock';
import { Repeated } from '@tocsin/common/time/repeated';
import { silenceState, type StoredSilence } from './silence';
import { type SilencesService } from './silences.service';
import { type UntilResolved } from './until-resolved';

const INTERVAL_MS = 1_000;

/**
 * Expires each silence until resolved once no firing alert matches it.
 *
 * It looks at the current state instead of waiting for alerts to resolve. So it makes no difference whether their sender
 * resolved them or they timed out, and whether this notifier was running at that time. Every notifier of a cluster does it; the
 * first one expires the silence.
 */
export class ExpireResolvedService {
  private readonly rounds: Repeated;

  constructor(
    private readonly silences: Pick<SilencesService, 'silences' | 'expire'>,
    private readonly untilResolved: Pick<UntilResolved, 'hasEnded'>,
    /** False after an outage, until alerts got back the lifetime they had left: before that they only seem to have resolved. */
    private readonly areAlertsCurrent: (nowMs: number) => boolean,
    clock: Clock,
    log: Log,
  ) {
    this.rounds = new Repeated({
      clock,
      delayMs: () => INTERVAL_MS,
      round: () => this.expireAll(clock.nowMs()),
      report: {
        log,
        failed: 'Failed to expire silences of resolved alerts',
        recovered: 'Silences of resolved alerts are expired again',
      },
    });
  }

  start(): void {
    this.rounds.start();
  }

  /** Resolves when no silence is being expired. */
  stop(): Promise<void> {
    return this.rounds.stop();
  }

  private activeSilences(nowMs: number): StoredSilence[] {
    return [...this.silences.silences.values()].filter((silence) => silenceState(silence, nowMs) === 'active');
  }

  private async expireAll(nowMs: number): Promise<void> {
    if (!this.areAlertsCurrent(nowMs)) return;
    const resolved = this.activeSilences(nowMs).filter((silence) => this.untilResolved.hasEnded(silence, nowMs));
    for (const { id } of resolved) await this.silences.expire(id, undefined, 'resolved');
  }
}
