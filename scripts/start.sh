#!/bin/sh
# `npm start -- FLAGS`: installs packages, builds, and runs `tocsin quickstart`.
set -eu
checkout=$(cd "$(dirname "$0")/.." && pwd -P)

sh "$checkout/scripts/run.sh" node "$checkout/scripts/install.mjs" --build

# npm changes to the folder of the checkout. Relative paths in flags refer to the folder where npm was called.
cd "${INIT_CWD:-.}"
[ "$(pwd -P)" = "$checkout" ] && folder= || folder=$checkout/
export TOCSIN_STORAGE_PATH="${TOCSIN_STORAGE_PATH:-${folder}data/}"

# A process of its own, whose running time does not include installing.
exec "${folder}bin/tocsin" quickstart "$@"
