import { useRedis } from '../testing/redis-fixture';
import { describeStoredText } from './stored-text.contract';
import { createRedisText } from './stored-text.store';

const redis = useRedis();

describeStoredText('in Redis', () => createRedisText(redis.connect().commands, redis.keys.linkKey()));
