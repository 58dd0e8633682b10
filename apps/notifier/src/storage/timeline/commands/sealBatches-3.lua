--[[ sealBatches-3: replaces the oldest batches of a log with the blocks that contain them.
  KEYS  1 the stream of batches   2 the stream of blocks   3 the stream of their indexes
  ARGV  1 the id of the first sealed batch   2 the lowest id to keep   then for each block: its id, index, and data
  Returns 1, or 0 without a change if another notifier has sealed the batches, or if some are gone. ]]
local first = redis.call('XRANGE', KEYS[1], '-', '+', 'COUNT', 1)[1]
if not first or first[1] ~= ARGV[1] then return 0 end
local lastId = ARGV[#ARGV - 2]
if #redis.call('XRANGE', KEYS[1], lastId, lastId) == 0 then return 0 end
-- This deletes nothing. A full Redis accepts it, and lets a script that has begun to write go on, which frees memory.
redis.call('XTRIM', KEYS[1], 'MINID', ARGV[1])
for at = 3, #ARGV, 3 do
  redis.call('XADD', KEYS[2], ARGV[at], 'data', ARGV[at + 2])
  redis.call('XADD', KEYS[3], ARGV[at], 'index', ARGV[at + 1])
end
redis.call('XTRIM', KEYS[1], 'MINID', ARGV[2])
return 1
