--[[ Snippet `guard`: runs before a command, and rejects it if this Redis is not the expected one or has lost data.
  KEYS     the last two: epoch; last position of the change stream
  ARGV     the last two: expected epoch; minimum position
  Removes these from KEYS and ARGV. ]]
if (redis.call('GET', KEYS[#KEYS - 1]) or '') ~= ARGV[#ARGV - 1] or
    tonumber(redis.call('GET', KEYS[#KEYS]) or '0') < tonumber(ARGV[#ARGV]) then
  return redis.error_reply('UNKNOWNEPOCH this Redis is not the one that was known, or it lost data')
end
for _ = 1, 2 do
  KEYS[#KEYS] = nil
  ARGV[#ARGV] = nil
end
