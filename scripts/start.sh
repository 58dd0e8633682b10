#!/bin/sh
# `npm start -- FLAGS`: installs packages, builds, and runs `tocsin quickstart`.
set -eu
checkout=$(cd "$(dirname "$0")/.." && pwd -P)

sh "$checkout/scripts/run.sh" node "$checkout/scripts/install.mjs" --build

# npm changes to the checkout. Change back, so that relative paths in flags refer to the directory where npm was run.
cd "${INIT_CWD:-.}"
[ "$(pwd -P)" = "$checkout" ] && folder= || folder=$checkout/
export TOCSIN_STORAGE_PATH="${TOCSIN_STORAGE_PATH:-${folder}data/}"

# Start a new process, so that its uptime doesn't include the installation.
exec "${folder}bin/tocsin" quickstart "$@"
