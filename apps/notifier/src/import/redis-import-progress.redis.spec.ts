import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describeImportProgress } from './import-progress.contract';
import { RedisImportProgress } from './redis-import-progress.store';

const redis = useRedis();

describeImportProgress('redis', () => new RedisImportProgress(redis.connect().commands, redis.keys));
