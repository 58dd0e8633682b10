import { useRedis } from '../testing/redis-fixture';
import { storedMapContract } from './stored-map.contract';
import { createRedisMap } from './stored-map.store';

const redis = useRedis();

storedMapContract('createRedisMap', (source) =>
  createRedisMap(redis.connect().commands, redis.keys.validRules(source)),
);
