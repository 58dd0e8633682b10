#!/bin/sh
# Starts docker-compose.yml with the local image `tocsin`, and sends one alert through it. CI and the release run this.
set -eu
cd "$(dirname "$0")/.."

# The cleanup deletes volumes, so it must not share a project with a cluster that someone started by hand.
export COMPOSE_PROJECT_NAME=tocsin-trial
# `timeout` runs its command in the background, where reading from a terminal would suspend it.
exec < /dev/null

clean_up() {
  status=$?
  if [ "$status" -ne 0 ]; then docker compose logs --no-color || true; fi
  docker compose down --volumes
  exit "$status"
}
trap clean_up EXIT
trap 'exit 130' INT TERM

# Don't add --pull. It would override each `pull_policy`, which keeps Compose from looking for `tocsin` on Docker Hub.
docker compose up --wait --wait-timeout 180 --no-build
# A healthy notifier may still be reading its state.
timeout 60 sh -c 'until docker compose exec -T notifier-1 tocsin alert add HelloCompose; do sleep 1; done'
timeout 60 sh -c 'until docker compose logs webhook | grep HelloCompose; do sleep 1; done'
