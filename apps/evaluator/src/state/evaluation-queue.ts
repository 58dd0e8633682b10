import type { DueQueue } from '@tocsin/state/due-queue/due-queue';

/** The queue that holds each rule group's next evaluation time. It has the `DueQueue` methods the scheduler needs. */
export abstract class EvaluationQueue {
  abstract readonly arm: DueQueue['arm'];
  abstract readonly claimMembers: DueQueue['claimMembers'];
  abstract readonly extend: DueQueue['extend'];
  abstract readonly complete: DueQueue['complete'];
  abstract readonly bringForward: DueQueue['bringForward'];
  abstract readonly dueTimes: DueQueue['dueTimes'];
  abstract readonly members: DueQueue['members'];
}

/** Lists the IDs of all rule groups that have a stored state, which are the members of the `EvaluationQueue`. */
export abstract class StoredGroupIds {
  abstract readonly members: DueQueue['members'];
}
