--[[ Snippet `complete`: ends a claim. Needs the snippet `members`.
  Call: complete(partition, member, token, revision, unchanged, changed).
  partition        see the snippet `members`
  token, revision  of the claim
  unchanged        next due time if no work was added since the claim; '' removes the member
  changed          next due time if work was added; an earlier one requested by `arm` wins
  Returns  1 LOST: another claimer has the member, or it is gone. DONE: no work was added. CHANGED: work was added.
           2 next due time of the member ('' if it was lost or removed) ]]
local function complete(partition, member, claimToken, claimRevision, due, changed)
  local LOST, DONE, CHANGED = -1, 0, 1
  local token, revision, unfinished, requested =
    string.match(partition.metas[member] or '', '^(%d+) (%d+) (%d+) %S+ (%S+)$')
  if token ~= claimToken or unfinished == '0' then return LOST, '' end
  local code = DONE
  if revision ~= claimRevision then
    code, due = CHANGED, changed
    if requested ~= '-' and tonumber(requested) < tonumber(changed) then due = requested end
  end
  if due == '' then
    removeMember(partition, member)
  else
    setMember(partition, member, due, table.concat({ token, revision, '0', '-', '-' }, ' '))
  end
  return code, due
end
