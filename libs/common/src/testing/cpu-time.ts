/** Returns the CPU time that a function uses, in ms. Unlike elapsed time, it doesn't depend on the machine's load. */
export function measureCpuMs(run: () => void): number {
  const before = process.cpuUsage();
  run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}
