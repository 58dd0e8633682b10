import { runToCompletion } from '@tocsin/common/time/slices';
import { describe, expect, it, vi } from 'vitest';
import { aStoredAlert } from '../app/testing/an-alert';
import { countAlerts } from './alert-counts';

describe('countAlerts', () => {
  it('pauses after a few alerts, so that a scrape delays no notification', () => {
    const alerts = Array.from({ length: 500 }, (_, index) => aStoredAlert({ pod: `p${index}` }, { endsAtMs: 2 }));
    const silencedBy = vi.fn((): string[] => []).mockReturnValueOnce(['silence']);
    const counting = countAlerts(alerts, { silencedBy, inhibitedBy: () => null }, 1);
    counting.next();
    expect(silencedBy.mock.calls.length).toBeLessThan(50);
    expect(runToCompletion(counting)).toEqual({ active: 499, suppressed: 1 });
  });
});
