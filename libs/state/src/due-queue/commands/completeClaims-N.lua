--[[ completeClaims-N: ends claims.
  KEYS     the partitions, see the snippet `members`
  ARGV     for each claim: partition number from 1; member, token, revision, unchanged, changed: see the snippet `complete`
  Returns  for each claim the two results of the snippet `complete` ]]
--@include members
--@include complete
local partitions, result = readPartitions(1, ARGV, 1, 6), {}
for i = 1, #ARGV, 6 do
  local code, due = complete(partitions[tonumber(ARGV[i])], unpack(ARGV, i + 1, i + 5))
  result[#result + 1] = code
  result[#result + 1] = due
end
writePartitions(partitions)
return result
