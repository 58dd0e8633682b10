#!/bin/sh
# `sh scripts/run.sh COMMAND…`: installs the packages, Node.js 24 among them, and runs the command with that Node.js.
set -eu
checkout=$(cd "$(dirname "$0")/.." && pwd -P)

# Use the Node.js that runs npm, because the one in node_modules may not work on this machine.
"${npm_node_execpath:-node}" "$checkout/scripts/install.mjs"

export PATH="$checkout/node_modules/.bin:$PATH"
exec "$@"
