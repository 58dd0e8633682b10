--[[ copyDue-N: copies members with their due times to another partition. If the target has a member, too, the later due time wins;
  a member that is leased there does not change.
  KEYS     1 sorted set of the source; from 2 as for the snippet `arm`, for the target
  ARGV     1 now (epoch ms); 2 wake channel; 3 name of the target; then the members
  Returns  nothing ]]
--@include numbers
--@include members
--@include arm
local members, arms, later = {}, { ARGV[2], '1', ARGV[3] }, {}
for i = 4, #ARGV do members[i - 3] = ARGV[i] end
local dues, target = readEach('ZMSCORE', KEYS[1], members), readPartition(KEYS[3], KEYS[4], members)
for _, member in ipairs(members) do
  local due, meta = dues[member], target.metas[member]
  if due and not meta then
    for _, value in ipairs({ '1', member, due, '0' }) do arms[#arms + 1] = value end
  elseif due and string.match(meta, '^%d+ %d+ (%d+)') == '0' then
    later[#later + 1] = due
    later[#later + 1] = member
  end
end
inParts(later, function(...) redis.call('ZADD', KEYS[3], 'XX', 'GT', ...) end)
arm(tonumber(ARGV[1]), 2, arms, 1)
