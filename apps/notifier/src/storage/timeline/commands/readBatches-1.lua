--[[ readBatches-1: reads entries of a stream up to a total size, because a batch has between 100 bytes and megabytes.
  KEYS  1 the stream
  ARGV  1 XRANGE or XREVRANGE   2 and 3 its bounds   4 the maximum number of entries   5 the size at which to stop
  Returns the entries, as that command does. ]]
local from, maxCount, maxBytes = ARGV[2], tonumber(ARGV[4]), tonumber(ARGV[5])
local STEP = 8
local found, bytes = {}, 0
while #found < maxCount do
  local entries = redis.call(ARGV[1], KEYS[1], from, ARGV[3], 'COUNT', math.min(STEP, maxCount - #found))
  for _, entry in ipairs(entries) do
    found[#found + 1] = entry
    bytes = bytes + #entry[2][2]
    if bytes >= maxBytes then return found end
  end
  if #entries < STEP then break end
  from = '(' .. entries[#entries][1]
end
return found
