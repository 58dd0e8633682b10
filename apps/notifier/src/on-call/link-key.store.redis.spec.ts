import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describeLinkKeyStore } from './link-key-store.contract';
import { RedisLinkKey } from './link-key.store';

const redis = useRedis();

describeLinkKeyStore('redis', () => new RedisLinkKey(redis.connect().commands, redis.keys));
