/**
 * Returns the heap in MiB that a server has under a memory limit of up to 8 GiB. Node.js takes half, and `bin/tocsin`
 * gives a separate notifier more. `cli.spec.ts` checks that the launcher agrees.
 */
export function getHeapMib(command: 'notifier' | 'evaluator' | 'standalone', limitMib: number): number {
  if (command !== 'notifier' || limitMib <= 512) return Math.floor(limitMib / 2);
  return Math.min(limitMib - 256, Math.floor((limitMib * 3) / 4));
}
