import { describe, expect, it } from 'vitest';
import { PastEventsService } from './past-events.service';

describe('PastEventsService', () => {
  it('rejects a question while 64 others wait', async () => {
    const hanging = { forEach: () => new Promise(() => {}) } as never;
    const service = new PastEventsService({} as never, { alerts: new Map() } as never, new Map() as never, hanging);
    for (let count = 0; count <= 64; count++) void service.loadState(0);
    await expect(service.loadState(0)).rejects.toMatchObject({ problem: { kind: 'unavailable' } });
  });
});
