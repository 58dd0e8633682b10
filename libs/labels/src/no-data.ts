// This file is separate from alert.ts, so that the web UI can import it without loading zod.

/**
 * The annotation that says why an alert has no data, such as "target 10.0.0.7:9100 is down (connection refused)". The
 * alert keeps firing meanwhile. If it ends with this annotation, the problem may still exist.
 *
 * It is an annotation so that it also reaches other Alertmanagers, templates, and webhooks. The prefix sets it apart
 * from users' annotations.
 */
export const NO_DATA = 'tocsin_no_data';
