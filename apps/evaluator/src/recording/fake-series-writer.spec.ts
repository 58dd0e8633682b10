import { FakeSeriesWriter } from './fake-series-writer';
import { seriesWriterContract } from './series-writer.contract';

seriesWriterContract('FakeSeriesWriter', async () => {
  const writer = new FakeSeriesWriter();
  return {
    writer,
    values: (name) => {
      const samples = writer.batches.flatMap(({ rules }) => rules.flatMap((rule) => rule.samples));
      return samples.filter(({ labels }) => labels['__name__'] === name).map(({ value }) => value);
    },
    reject: (reason) => void (writer.rejectAllWith = reason),
    tearDown: async () => {},
  };
});
