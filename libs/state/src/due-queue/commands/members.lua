--[[ Snippet `members`: reads and writes members of a due queue in batches, because the overhead of a call from Lua is
  several times the cost of the command itself.

  readPartitions(key, args, first, step)  reads the metadata of members.
    KEYS from `key`     for each partition:
                          sorted set  member -> due time, or end of its lease
                          hash        member -> metadata
    args from `first`   for each member `step` arguments, the first two are: partition number from 1; member
    Returns             the partitions by their number. `metas` has the metadata by member, or false;
                        `dues` only the due times that this command changes.
  readPartition(dueKey, metaKey, members)  reads those of one partition.
  setMember(partition, member, due, meta)  changes or creates a member. Without `due`, its due time stays the same.
  removeMember(partition, member)
  writePartitions(partitions)  writes these changes.

  Metadata is "token revision unfinished due requested":
    token       of the last claim
    revision    increases whenever work is added
    unfinished  number of claims in a row that did not complete; 0: the member is not leased
    due         due time of a leased member ("-": not leased)
    requested   earliest due time requested during the lease ("-": none) ]]

-- Passes the arguments to `call` in chunks, because Lua can unpack at most 8,000 values.
local function inParts(args, call)
  local MAX = 4000
  for first = 1, #args, MAX do call(unpack(args, first, math.min(first + MAX - 1, #args))) end
end

-- Calls a command that returns a value for each member. Returns them by member; missing ones are false.
local function readEach(command, key, members)
  local values, read = {}, 0
  inParts(members, function(...)
    for _, value in ipairs(redis.call(command, key, ...)) do
      read = read + 1
      values[members[read]] = value
    end
  end)
  return values
end

local function readPartition(dueKey, metaKey, members)
  local metas = readEach('HMGET', metaKey, members)
  -- Corrupt metadata is treated as missing, so that it doesn't block the queue.
  for member, meta in pairs(metas) do
    metas[member] = meta and string.match(meta, '^%d+ %d+ %d+ %S+ %S+$') or false
  end
  return { dueKey = dueKey, metaKey = metaKey, members = members, metas = metas, dues = {}, changed = {} }
end

local function readPartitions(key, args, first, step)
  local members, partitions = {}, {}
  for i = first, #args, step do
    local number = tonumber(args[i])
    members[number] = members[number] or {}
    table.insert(members[number], args[i + 1])
  end
  for number, ofPartition in pairs(members) do
    partitions[number] = readPartition(KEYS[key + 2 * number - 2], KEYS[key + 2 * number - 1], ofPartition)
  end
  return partitions
end

local function setMember(partition, member, due, meta)
  partition.dues[member] = due or partition.dues[member]
  partition.metas[member] = meta
  partition.changed[member] = true
end

local function removeMember(partition, member)
  partition.dues[member] = nil
  partition.metas[member] = false
  partition.changed[member] = true
end

local function writePartitions(partitions)
  for _, partition in pairs(partitions) do
    local dues, metas, removed = {}, {}, {}
    for member, due in pairs(partition.dues) do
      dues[#dues + 1] = due
      dues[#dues + 1] = member
    end
    for member in pairs(partition.changed) do
      local meta = partition.metas[member]
      if meta then
        metas[#metas + 1] = member
        metas[#metas + 1] = meta
      else
        removed[#removed + 1] = member
      end
    end
    inParts(dues, function(...) redis.call('ZADD', partition.dueKey, ...) end)
    inParts(metas, function(...) redis.call('HSET', partition.metaKey, ...) end)
    inParts(removed, function(...)
      redis.call('ZREM', partition.dueKey, ...)
      redis.call('HDEL', partition.metaKey, ...)
    end)
  end
end
