--[[ readMemory-1: returns the memory section of INFO, or '' if that optional command isn't allowed.
  KEYS  1 any key of the installation, so that a Redis Cluster runs this on the shard that has its data ]]
local info = redis.pcall('INFO', 'memory')
return type(info) == 'string' and info or ''
