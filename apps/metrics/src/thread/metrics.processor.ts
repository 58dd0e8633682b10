import { serveMethods } from '@tocsin/common/worker/serve.processor';
import { startThread } from './start-thread.service';

/** What the main thread can call. */
export type MetricsMethods = Awaited<ReturnType<typeof startThread>>;

void serveMethods(startThread);
