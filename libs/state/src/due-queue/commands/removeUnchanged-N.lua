--[[ removeUnchanged-N: removes members that are waiting and still have a certain revision.
  KEYS     the partitions, see the snippet `members`
  ARGV     for each member: partition number from 1; member; revision
  Returns  nothing ]]
--@include members
local partitions = readPartitions(1, ARGV, 1, 3)
for i = 1, #ARGV, 3 do
  local partition, member = partitions[tonumber(ARGV[i])], ARGV[i + 1]
  local revision, unfinished = string.match(partition.metas[member] or '', '^%d+ (%d+) (%d+) ')
  if revision == ARGV[i + 2] and unfinished == '0' then removeMember(partition, member) end
end
writePartitions(partitions)
