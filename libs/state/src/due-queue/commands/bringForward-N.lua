--[[ bringForward-N: corrects times that are too far in the future. A waiting member becomes due now, and a lease restarts now.
  KEYS     the partitions, see the snippet `members`
  ARGV     1 now (epoch ms); 2 latest correct due time; 3 latest correct end of a lease; 4 duration of a lease (ms);
           then the members to check (none: all, at most 10 000 in one call, latest first)
  Returns  for each partition the number of corrected members ]]
--@include members
local now, latestDue, latestLease = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
local left = 10000

-- Returns the members whose times may be too late, and those times.
local function lateMembers(dueKey)
  local members, times = {}, {}
  if #ARGV > 4 then
    for i = 5, #ARGV do members[#members + 1] = ARGV[i] end
    times = readEach('ZMSCORE', dueKey, members)
  else
    local earliest = string.format('(%.0f', math.min(latestDue, latestLease))
    local found = redis.call('ZREVRANGEBYSCORE', dueKey, '+inf', earliest, 'WITHSCORES', 'LIMIT', 0, left)
    for i = 1, #found, 2 do
      members[#members + 1] = found[i]
      times[found[i]] = found[i + 1]
    end
  end
  return members, times
end

local corrected = {}
for key = 1, #KEYS, 2 do
  local members, times = lateMembers(KEYS[key])
  local partition, count = readPartition(KEYS[key], KEYS[key + 1], members), 0
  for _, member in ipairs(members) do
    local unfinished = string.match(partition.metas[member] or '', '^%d+ %d+ (%d+) ') or '0'
    local isLeased = unfinished ~= '0'
    if times[member] and tonumber(times[member]) > (isLeased and latestLease or latestDue) then
      partition.dues[member] = string.format('%.0f', isLeased and now + tonumber(ARGV[4]) or now)
      count = count + 1
    end
  end
  writePartitions({ partition })
  left = math.max(0, left - count)
  corrected[#corrected + 1] = count
end
return corrected
