--[[ readMemory-2: returns the memory section of INFO, or '' if that optional command isn't allowed, and the total
  length of the unsealed batches, without the first of each log.
  KEYS  1 and 2 the streams of the timeline and the audit log ]]
local function lengthTo(entries)
  return entries[1] and tonumber(string.match(entries[1][1], '%d+$')) or 0
end

local info, length = redis.pcall('INFO', 'memory'), 0
for _, key in ipairs(KEYS) do
  length = length + lengthTo(redis.call('XREVRANGE', key, '+', '-', 'COUNT', 1))
  length = length - lengthTo(redis.call('XRANGE', key, '-', '+', 'COUNT', 1))
end
return { type(info) == 'string' and info or '', length }
