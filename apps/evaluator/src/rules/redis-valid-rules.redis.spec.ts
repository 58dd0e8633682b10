import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { RedisValidRules } from './redis-valid-rules.store';
import { validRulesContract } from './valid-rules.contract';

const redis = useRedis();

validRulesContract('RedisValidRules', (source) => new RedisValidRules(redis.connect(), redis.keys, source));
