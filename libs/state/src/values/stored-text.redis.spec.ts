import { useRedis } from '../testing/redis-fixture';
import { describeStoredText } from './stored-text.contract';
import { redisText } from './stored-text.store';

const redis = useRedis();

describeStoredText('in Redis', () => redisText(redis.connect().commands, redis.keys.linkKey()));
