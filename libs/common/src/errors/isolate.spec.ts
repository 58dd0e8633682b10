import { describe, expect, it, vi } from 'vitest';
import { settle } from '../testing/fake-clock';
import { captureUnhandledRejections } from '../testing/rejections';
import { machineClock } from '../time/clock';
import { callListeners } from './isolate';

const defect = new Error('defect');
const fail = (): never => {
  throw defect;
};

describe('an exception', () => {
  it('in a listener is reported, and reaches neither the caller nor the next listener', async () => {
    const reported = captureUnhandledRejections();
    const next = vi.fn();
    callListeners([fail, next], 'change');
    await settle();
    expect(next).toHaveBeenCalledWith('change');
    expect(reported).toEqual([defect]);
  });

  it('in a timer is reported instead of ending the process', async () => {
    const reported = captureUnhandledRejections();
    machineClock.setTimer(0, fail);
    await expect.poll(() => reported).toEqual([defect]);
  });
});
