#!/bin/sh
# `sh scripts/run.sh COMMAND…`: installs the packages, Node.js 24 among them, and runs the command with that Node.js.
set -eu
checkout=$(cd "$(dirname "$0")/.." && pwd -P)

# Vitest and Nx would write color codes into files and pipes. Nx turns them on for its tasks if FORCE_COLOR is unset or 0.
if [ ! -t 1 ] && [ -z "${FORCE_COLOR-}" ]; then
  export NO_COLOR=1 FORCE_COLOR=false
fi

# Use the Node.js that runs npm, because the one in node_modules may not work on this machine.
"${npm_node_execpath:-node}" "$checkout/scripts/install.mjs"

export PATH="$checkout/node_modules/.bin:$PATH"
exec "$@"
