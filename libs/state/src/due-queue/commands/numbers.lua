--[[ Snippet `numbers`: tokens and revisions of a due queue, which are never reused.
  lastOf(count, counter, nowMs)  reserves `count` numbers and returns the last one. A missing counter (new queue, or Redis lost its
                                 data) starts above all numbers that were used before.
  text(number)                   an integer without exponent ]]
local function lastOf(count, counter, nowMs)
  local last = redis.call('INCRBY', counter, count)
  if last > count then return last end
  return redis.call('INCRBY', counter, string.format('%.0f', nowMs * 1000))
end

local function text(number)
  return string.format('%.0f', number)
end
