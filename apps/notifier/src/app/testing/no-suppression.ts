import type { Suppression } from '../../suppression/suppression';

export const NO_SUPPRESSION: Suppression = {
  inhibitedBy: () => null,
  timeMute: () => null,
  silencedBy: () => [],
  endMs: () => Infinity,
  describe: () => ({ kind: 'muted', by: '', comment: '', untilMs: null }),
  isAcknowledgement: () => false,
};
