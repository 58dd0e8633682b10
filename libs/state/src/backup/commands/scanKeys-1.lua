--[[ scanKeys-1: returns the next part of the keys that match a pattern.
  KEYS  1 any key of the installation, which makes a Redis Cluster run the command on the right shard
  ARGV  1 cursor (first call: 0)   2 pattern
  Returns next cursor (0 = done), list of keys. ]]
return redis.call('SCAN', ARGV[1], 'MATCH', ARGV[2], 'COUNT', 1000)
