--[[ takeEpoch-2: acquires or renews the exclusive lock for restoring a Redis that lost its data.
  KEYS  1 epoch   2 last position of the change stream
  ARGV  1 expected epoch ('' = none)   2 "restoring <instance>"   3 TTL of the lock (ms)
        4 a position higher than all earlier ones: the stream continues there, so that every replica notices a gap
  Returns 1, or 0 if the epoch isn't the expected one. ]]
local epoch = redis.call('GET', KEYS[1]) or ''
if epoch ~= ARGV[1] and epoch ~= ARGV[2] then return 0 end
if epoch ~= ARGV[2] then
  local position = tonumber(redis.call('GET', KEYS[2]) or '0')
  redis.call('SET', KEYS[2], string.format('%.0f', math.max(position, tonumber(ARGV[4])) + 1))
end
redis.call('SET', KEYS[1], ARGV[2], 'PX', ARGV[3])
return 1
