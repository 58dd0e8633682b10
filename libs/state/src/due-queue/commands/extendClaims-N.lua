--[[ extendClaims-N: renews leases.
  KEYS     the partitions, see the snippet `members`
  ARGV     1 new end of the leases (epoch ms); then for each claim: partition number from 1; member; token
  Returns  the numbers (from 1) of lost claims: another claimer has the member, or it is gone ]]
--@include members
local partitions, lost = readPartitions(1, ARGV, 2, 3), {}
for i = 2, #ARGV, 3 do
  local partition, member = partitions[tonumber(ARGV[i])], ARGV[i + 1]
  local token, unfinished = string.match(partition.metas[member] or '', '^(%d+) %d+ (%d+) ')
  if token == ARGV[i + 2] and unfinished ~= '0' then
    partition.dues[member] = ARGV[1]
  else
    lost[#lost + 1] = (i + 1) / 3
  end
end
writePartitions(partitions)
return lost
