const WIDTH = 30;

/** Creates a progress bar, which draws nothing unless the output is a terminal. */
export function createProgressBar(output: Pick<NodeJS.WriteStream, 'isTTY' | 'write'>) {
  let shown = '';
  const draw = (line: string): void => {
    if (!output.isTTY || line === shown) return;
    shown = line;
    output.write(`\r\u001b[K${line}`);
  };
  return {
    show: (done: number, total: number) => {
      const share = total === 0 ? 1 : done / total;
      const full = Math.round(share * WIDTH);
      draw(`[${'#'.repeat(full)}${'-'.repeat(WIDTH - full)}] ${Math.floor(share * 100)}%`);
    },
    clear: () => draw(''),
  };
}
