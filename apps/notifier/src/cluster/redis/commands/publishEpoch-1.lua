--[[ publishEpoch-1: sets a new epoch after all data was restored.
  KEYS  1 epoch
  ARGV  1 "restoring <instance>", which must be the current epoch   2 the new epoch
  Returns 1, or 0 if another instance holds the restore lock. ]]
if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1
