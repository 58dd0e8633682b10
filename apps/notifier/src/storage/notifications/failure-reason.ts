/** The cause of a failed attempt, which is the `reason` label of `alertmanager_notifications_failed_total`. */
export type FailureReason =
  | 'authError'
  | 'rateLimited'
  | 'clientError'
  | 'serverError'
  | 'contextCanceled'
  | 'contextDeadlineExceeded'
  | 'other';
