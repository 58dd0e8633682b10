--[[ appendTimeline-3: appends new events to the timeline, as one entry.
  KEYS  1 the stream   2 and 3 hashes: key -> last recorded state, and '' -> when the hash was started (epoch ms)
  ARGV  1 now (epoch ms)   2 how long to keep states (ms)   3 how many to keep
        then for each event: its line, its length, the key of its state ('' = none), the state ('' = remove the key)
  An event whose state is already the last recorded one is left out.
  New states go into the newer hash. When that hash reaches that age or length, the older hash is emptied and
  becomes the newer one.
  The id of an entry is `<epoch ms>-<total length of all entries ever>`, by which notifiers of 0.6.0 trim the stream.
  Returns the number of appended events. ]]
local streamKey, newer, older = KEYS[1], { key = KEYS[2] }, { key = KEYS[3] }
local nowMs, keepMs, maxLength = tonumber(ARGV[1]), tonumber(ARGV[2]), tonumber(ARGV[3])
local STARTED = ''

local function text(number)
  return string.format('%.0f', number)
end

local function lengthTo(id)
  return tonumber(string.match(id, '-(%d+)$'))
end

-- The last recorded state of each key, '' = none. A command has at most 256 events, so all keys fit into one call.
local states, keys = {}, {}
for at = 6, #ARGV, 4 do
  if ARGV[at] ~= '' then keys[#keys + 1] = ARGV[at] end
end
if #keys > 0 then
  for _, hash in ipairs({ newer, older }) do
    local values = redis.call('HMGET', hash.key, STARTED, unpack(keys))
    hash.startedMs = tonumber(table.remove(values, 1)) or -math.huge
    hash.states = nowMs - hash.startedMs <= 2 * keepMs and values or {}
  end
  if older.startedMs > newer.startedMs then newer, older = older, newer end
  for i, key in ipairs(keys) do states[key] = newer.states[i] or older.states[i] or '' end
end

local lines, length, changed = {}, 0, {}
for at = 4, #ARGV, 4 do
  local line, lineLength, key, state = unpack(ARGV, at, at + 3)
  if key == '' or states[key] ~= state then
    lines[#lines + 1] = line
    length = length + tonumber(lineLength)
    if key ~= '' then
      states[key] = state
      changed[key] = true
    end
  end
end
if #lines == 0 then return 0 end

local newStates, removed = {}, {}
for key in pairs(changed) do
  if states[key] == '' then
    removed[#removed + 1] = key
  else
    newStates[#newStates + 1] = key
    newStates[#newStates + 1] = states[key]
  end
end
if #newStates > 0 then
  if nowMs - newer.startedMs >= keepMs or redis.call('HLEN', newer.key) > maxLength then
    newer, older = older, newer
    redis.call('UNLINK', newer.key)
    redis.call('HSET', newer.key, STARTED, text(math.max(nowMs, older.startedMs + 1)))
  end
  redis.call('HSET', newer.key, unpack(newStates))
  redis.call('PEXPIRE', newer.key, text(2 * keepMs))
end
if #removed > 0 then
  redis.call('HDEL', newer.key, unpack(removed))
  redis.call('HDEL', older.key, unpack(removed))
end

local last = redis.call('XREVRANGE', streamKey, '+', '-', 'COUNT', 1)[1]
local lastMs = last and tonumber(string.match(last[1], '^%d+')) or 0
local total = (last and lengthTo(last[1]) or 0) + length
redis.call('XADD', streamKey, text(math.max(nowMs, lastMs)) .. '-' .. text(total), 'lines', table.concat(lines, '\n'))
return #lines
