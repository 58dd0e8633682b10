import { describe, expect, it } from 'vitest';
import type { TimelineEvent } from './timeline-event';
import { decodeEvent, encodeEvent, readEventStates } from './timeline-store';

const event: TimelineEvent = {
  atMs: 5,
  kind: 'verdict',
  fingerprints: ['a', 'b'],
  group: 'g',
  groupKey: '{}:{a="\n"}',
  receiver: 'r',
  integration: 'r/webhook/0',
  message: 'line\nbreak',
  detail: { state: { key: 'no', value: 'no' }, list: [1] } as never,
  state: { key: '},"atMs":1', value: 'b' },
};

describe('encodeEvent', () => {
  it('preserves every field on one line', () => {
    expect(encodeEvent(event)).not.toContain('\n');
    expect(decodeEvent(encodeEvent(event))).toEqual(event);
    const { state: _, ...stateless } = event;
    expect(decodeEvent(encodeEvent(stateless))).toEqual(stateless);
  });

  it('leaves out details that JSON cannot express', () => {
    const circular: Record<string, unknown> = {};
    circular['self'] = circular;
    const { detail: _, ...rest } = event;
    expect(decodeEvent(encodeEvent({ ...event, detail: circular as never }))).toEqual(rest);
    expect(decodeEvent(encodeEvent({ ...event, detail: { big: 1n } as never }))).toEqual(rest);
  });
});

describe('readEventStates', () => {
  it('returns the states of a batch, but no details with that name', () => {
    const { state, ...stateless } = event;
    const lines = [event, stateless, { ...stateless, state: { key: 'k', value: '{' } }].map(encodeEvent);
    expect(readEventStates(lines.join('\n'))).toEqual([state, { key: 'k', value: '{' }]);
  });
});
