import { nullLog } from '@tocsin/common/log/log';
import { Queue } from 'bullmq';
import { describe, expect, it } from 'vitest';
import { useRedis } from '../testing/redis-fixture';
import { type AlertsMessage, alertsQueue } from './alerts.queue';
import { openBullmqConsumer, openBullmqProducer } from './bullmq-queue';

const redis = useRedis();
const options = () => ({ definition: alertsQueue, redis: redis.connect(), keys: redis.keys, log: nullLog });

describe('the queue of alerts', () => {
  it('stores tocsin_no_data under the name of version 0.3, and keeps it apart from no_data', async () => {
    const annotations = { tocsin_no_data: 'target is down', no_data: 'my own' };
    const alert = { labels: { alertname: 'A' }, annotations, startsAtMs: 1, endsAtMs: 2, generatorURL: '' };
    const producer = openBullmqProducer(options());
    await producer.add({ v: 1, ruleGroupId: 'rules', slotMs: 1, alerts: [alert] });
    await producer.close();

    const jobs = new Queue('alerts', { connection: redis.connect().commands, prefix: redis.keys.jobs() });
    const [job] = await jobs.getWaiting();
    await jobs.close();
    expect(job?.data).toMatchObject({
      alerts: [{ annotations: { no_data: 'target is down', tocsin_no_data: 'my own' } }],
    });

    const received: AlertsMessage[] = [];
    const handle = async (message: AlertsMessage) => void received.push(message);
    const consumer = openBullmqConsumer({ ...options(), handle, concurrency: 1 });
    await expect.poll(() => received).toMatchObject([{ alerts: [{ annotations }] }]);
    await consumer.close();
  });
});
