/** The name of the queue that holds the next evaluation time of each rule group. */
export const EVALUATIONS_QUEUE = 'evaluations';

/** The only partition of the evaluations queue. It holds all rule groups. */
export const EVALUATION_PARTITION = 'all';
