--[[ beatLiveness-1: records that a notifier accepts alerts, unless none did for too long.
  KEYS  1 hash aliveMs (last heartbeat), repairOwner, repairUntilMs, repairedTo
  ARGV  1 now (epoch ms)   2 longest time without heartbeat that is no outage (ms)
  Returns the last heartbeat (epoch ms) if it was too long ago, else nil. ]]
local nowMs = tonumber(ARGV[1])
local aliveMs = tonumber(redis.call('HGET', KEYS[1], 'aliveMs') or nowMs)
if nowMs - aliveMs > tonumber(ARGV[2]) then return aliveMs end
-- A much later heartbeat was stored before the clock was set back.
if aliveMs - nowMs > tonumber(ARGV[2]) then aliveMs = nowMs end
redis.call('HSET', KEYS[1], 'aliveMs', string.format('%.0f', math.max(nowMs, aliveMs)))
return nil
