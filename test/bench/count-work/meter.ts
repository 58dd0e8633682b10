/**
 * Counts the work of a process's main thread. Node.js loads this file before the program. On SIGUSR2, it prints a line
 * with the work since the previous signal.
 */
import { Session } from 'node:inspector';
import { GCProfiler, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { isMainThread } from 'node:worker_threads';

/** Sums the counters of V8's code coverage, which reading resets. */
class BlockCounter {
  private readonly session = new Session();

  constructor() {
    this.session.connect();
    this.session.post('Profiler.enable');
    this.session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  }

  take(): number {
    let blocks = 0;
    // A session in the same thread calls back synchronously.
    this.session.post('Profiler.takePreciseCoverage', (error, coverage) => {
      if (error) throw error;
      const functions = coverage.result.flatMap((script) => script.functions);
      for (const range of functions.flatMap(({ ranges }) => ranges)) blocks += range.count;
    });
    return blocks;
  }
}

/** Counts allocations as the growth of the heap plus whatever the garbage collector has freed. */
class AllocationCounter {
  private readonly profiler = new GCProfiler();
  private readonly bytesAtStart: number;

  constructor() {
    this.profiler.start();
    this.bytesAtStart = getHeapStatistics().used_heap_size;
  }

  stop(): number {
    let bytes = getHeapStatistics().used_heap_size - this.bytesAtStart;
    for (const { beforeGC, afterGC } of this.profiler.stop().statistics) {
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    }
    return bytes;
  }
}

if (isMainThread) {
  // Optimized code allocates less, and the moment when it takes over depends on the machine's load.
  setFlagsFromString('--no-maglev');
  setFlagsFromString('--no-turbofan');
  const blockCounter = new BlockCounter();
  let allocationCounter = new AllocationCounter();
  process.on('SIGUSR2', () => {
    // Reading the coverage allocates a lot, so it happens while no allocations are counted.
    const bytes = allocationCounter.stop();
    const blocks = blockCounter.take();
    process.stdout.write(`work: ${blocks} blocks, ${bytes} bytes\n`);
    allocationCounter = new AllocationCounter();
  });
}
