/** The entry files of each tool. The first one is run, and it starts the others as child processes. */
export const TOOLS = {
  bench: ['main', 'counting-sink', 'stub-store', 'scrape-targets', 'storm/surroundings'].map(
    (name) => `test/bench/${name}.ts`,
  ),
  conformance: ['test/processes/conformance/main.ts'],
  'count-work': ['main', 'meter'].map((name) => `test/bench/count-work/${name}.ts`),
  model: ['test/model/main.ts'],
  'record-state': ['test/saved-state/record.ts'],
};
