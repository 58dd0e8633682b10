#!/bin/sh
# Starts docker-compose.yml with the local image `tocsin`, and sends one alert through it. CI and the release run this.
set -eu
cd "$(dirname "$0")/.."

clean_up() {
  status=$?
  if [ "$status" -ne 0 ]; then docker compose logs --no-color; fi
  docker compose down --volumes
  exit "$status"
}
trap clean_up EXIT

docker compose up --wait --wait-timeout 180 --no-build --pull missing
# A healthy notifier may still be reading its state.
timeout 60 sh -c 'until docker compose exec -T notifier-1 tocsin alert add HelloCompose; do sleep 1; done'
timeout 60 sh -c 'until docker compose logs webhook | grep HelloCompose; do sleep 1; done'
