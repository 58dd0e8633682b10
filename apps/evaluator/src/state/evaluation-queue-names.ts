export const EVALUATIONS_QUEUE = 'evaluations';

/** The partition of the due queue with all rule groups. */
export const EVALUATION_PARTITION = 'all';
