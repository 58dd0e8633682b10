--[[ Snippet `claim`: leases a due member. Needs the snippets `numbers` and `members`.
  Call: claim(out, partition, member, score, token, leaseEnd).
  partition  see the snippet `members`
  score      when the member can be claimed, from the sorted set
  token      of this claim
  Appends to `out`: member; its new metadata, see the snippet `members`. ]]
local function claim(out, partition, member, score, token, leaseEnd)
  -- A member whose metadata is missing must still be processed.
  local meta = partition.metas[member] or ('0 ' .. text(token) .. ' 0 - -')
  local revision, unfinished, claimedDue = string.match(meta, '^%d+ (%d+) (%d+) (%S+) %S+$')
  local due = claimedDue == '-' and score or claimedDue
  local leased = table.concat({ text(token), revision, text(unfinished + 1), due, '-' }, ' ')
  setMember(partition, member, leaseEnd, leased)
  out[#out + 1] = member
  out[#out + 1] = leased
end
