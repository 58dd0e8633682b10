export const TEST_WORKERS: number;
export const TIMED_WORKERS: number;
