--[[ Snippet `arm`: adds work to members of a due queue. Needs the snippets `numbers` and `members`. Call: arm(now, key, args, arg).
  now              epoch ms
  KEYS from `key`  counter of the queue; then the partitions, see the snippet `members`
  args from `arg`  wake channel; number of partitions; their names; then for each member:
                     partition number from 1; member; due time (epoch ms);
                     mode: 0 keeps an existing due time, 1 changes it to an earlier one, 2 changes it unless the member is leased,
                       3 as 2, but only to a later one, and keeps the revision
  Returns nothing. Publishes `DUE_TIME PARTITION` if the first due time of a partition is earlier than before. ]]
local function arm(now, key, args, arg)
  local first = arg + 2 + tonumber(args[arg + 1])
  local count = (#args - first + 1) / 4
  if count == 0 then return end

  local function headOf(partition)
    return tonumber(redis.call('ZRANGE', partition.dueKey, 0, 0, 'WITHSCORES')[2])
  end
  local function isEarlier(partition, member, due)
    partition.known = partition.known or readEach('ZMSCORE', partition.dueKey, partition.members)
    local known = partition.dues[member] or partition.known[member]
    return not known or tonumber(due) < tonumber(known)
  end
  local partitions, heads = readPartitions(key + 1, args, first, 4), {}
  for number, partition in pairs(partitions) do heads[number] = headOf(partition) end

  local revision = lastOf(count, KEYS[key], now) - count
  for i = first, #args, 4 do
    local partition, member, due, mode = partitions[tonumber(args[i])], args[i + 1], args[i + 2], args[i + 3]
    local meta = partition.metas[member]
    revision = revision + 1
    if not meta then
      setMember(partition, member, due, '0 ' .. text(revision) .. ' 0 - -')
    else
      local token, known, unfinished, claimedDue, requested = string.match(meta, '^(%d+) (%d+) (%d+) (%S+) (%S+)$')
      local newDue = nil
      if unfinished == '0' then
        if mode == '2' or (mode ~= '0' and isEarlier(partition, member, due) == (mode == '1')) then newDue = due end
      elseif mode == '1' and (requested == '-' or tonumber(due) < tonumber(requested)) then
        requested = due
      end
      setMember(partition, member, newDue, table.concat({ token, mode == '3' and known or text(revision), unfinished, claimedDue, requested }, ' '))
    end
  end
  writePartitions(partitions)

  for number, partition in pairs(partitions) do
    local head = headOf(partition)
    if head and (not heads[number] or head < heads[number]) then
      redis.call('PUBLISH', args[arg], text(head) .. ' ' .. args[arg + 1 + number])
    end
  end
end
