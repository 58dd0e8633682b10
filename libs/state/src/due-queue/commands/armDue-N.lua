--[[ armDue-N: adds work to members of a due queue.
  KEYS     as for the snippet `arm`
  ARGV     1 now (epoch ms); from 2 as for the snippet `arm`
  Returns  nothing ]]
--@include numbers
--@include members
--@include arm
arm(tonumber(ARGV[1]), 1, ARGV, 2)
