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

# `wait_for WHAT COMMAND` repeats the shell command until it succeeds, for at most two minutes.
wait_for() {
  echo "Waiting for $1"
  timeout 120 sh -c "until $2; do sleep 2; done" || { echo "gave up waiting for $1" >&2; exit 1; }
}

# Without Redis, the containers are healthy and still notify. But `status` fails, and the notifiers share nothing.
wait_for 'a healthy cluster' 'docker compose exec -T notifier-1 tocsin status'
docker compose exec -T notifier-1 tocsin alert add HelloCompose
wait_for 'the alert on the other notifier' 'docker compose exec -T notifier-2 tocsin alert query | grep HelloCompose'
wait_for 'the webhook' 'docker compose logs webhook | grep HelloCompose'
wait_for 'the email' 'curl --silent http://127.0.0.1:8025/api/v1/messages | grep -q HelloCompose'
