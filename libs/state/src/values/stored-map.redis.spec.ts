import { useRedis } from '../testing/redis-fixture';
import { storedMapContract } from './stored-map.contract';
import { redisMap } from './stored-map.store';

const redis = useRedis();

storedMapContract('redisMap', (source) => redisMap(redis.connect().commands, redis.keys.validRules(source)));
