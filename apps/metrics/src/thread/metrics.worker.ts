import { serveMethods } from '@tocsin/common/worker/serve.worker';
import { startThread } from './start-thread.service';

/** The methods of the metrics thread that the main thread can call. */
export type MetricsMethods = Awaited<ReturnType<typeof startThread>>;

void serveMethods(startThread);
