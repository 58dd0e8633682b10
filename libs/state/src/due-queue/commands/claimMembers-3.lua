--[[ claimMembers-3: leases certain members if they are due.
  KEYS     1 counter of the queue; then the partition, see the snippet `members`
  ARGV     1 now (epoch ms); 2 duration of the leases (ms); then the members
  Returns  for each member an array: member, its metadata.
           If it is not due: only the time when it can be claimed. If it is unknown: empty. ]]
--@include numbers
--@include members
--@include claim
local now, leaseEnd = tonumber(ARGV[1]), text(ARGV[1] + ARGV[2])
local members, due = {}, {}
for i = 3, #ARGV do members[i - 2] = ARGV[i] end
local scores = readEach('ZMSCORE', KEYS[2], members)
for _, member in ipairs(members) do
  if scores[member] and tonumber(scores[member]) <= now then due[#due + 1] = member end
end
local partition, result = readPartition(KEYS[2], KEYS[3], due), {}
for i, member in ipairs(members) do
  local found, score = {}, partition.dues[member] or scores[member]
  if score and tonumber(score) <= now then
    claim(found, partition, member, score, lastOf(1, KEYS[1], now), leaseEnd)
  elseif score then
    found[1] = score
  end
  result[i] = found
end
writePartitions({ partition })
return result
