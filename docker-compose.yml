# An example cluster: two notifiers and two evaluators that share a Redis, a Prometheus that monitors them, and two receivers.
#   Start:          docker compose up --build
#   Web UI:         http://localhost:9093
#   Emails:         http://localhost:8025
#   Webhooks:       docker compose logs -f webhook
#   After an edit:  for port in 9093 9094 8880 8881; do curl -X POST localhost:$port/-/reload; done
# Stop one notifier and one evaluator: no notification is lost or sent twice.
# There is no login, so the ports are open only to this machine. Read docs/security.md before you change that.
# docs/sizing.md says how many alerts the memory limits hold.

x-tocsin: &tocsin
  image: tocsin
  # `notifier-1` builds this image for all services.
  pull_policy: never
  restart: unless-stopped
  # Tocsin's watchdog may have to kill a stuck process, which Linux doesn't allow for process 1.
  init: true
  # Tocsin takes up to 25 seconds to shut down gracefully, and Docker's default is 10.
  stop_grace_period: 30s
  mem_limit: 1g

x-notifier-environment: &notifier-environment
  REDIS_URL: redis://redis:6379

x-evaluator-environment: &evaluator-environment
  REDIS_URL: redis://redis:6379
  HEALTH_URL: http://127.0.0.1:8880/-/healthy

x-notifier: &notifier
  <<: *tocsin
  command:
    - notifier
    - --config.file=/etc/tocsin/alertmanager.yml
    - --evaluator.url=http://evaluator-1:8880
    - --evaluator.url=http://evaluator-2:8880
  volumes:
    # Mount the directory. A mounted file would keep its old content after an editor replaces it.
    - ./examples/cluster:/etc/tocsin:ro
  depends_on:
    redis: { condition: service_healthy }

x-evaluator: &evaluator
  <<: *tocsin
  command:
    - evaluator
    - --rule.file=/etc/tocsin/rules.yml
    - --datasource.url=http://prometheus:9090
    - --remote-write.url=http://prometheus:9090/api/v1/write
    # Alerts go through the queue in Redis. These URLs are the fallback while Redis is unavailable.
    - --notifier.url=http://notifier-1:9093
    - --notifier.url=http://notifier-2:9093
    - --notifier.public-url=http://localhost:9093
    - --datasource.public-url=http://localhost:9090
  volumes:
    - ./examples/quickstart:/etc/tocsin:ro
  depends_on:
    redis: { condition: service_healthy }

services:
  notifier-1:
    <<: *notifier
    build: .
    pull_policy: build
    ports: ['127.0.0.1:9093:9093']
    environment:
      <<: *notifier-environment
      TOCSIN_WEB_EXTERNAL_URL: http://localhost:9093

  notifier-2:
    <<: *notifier
    ports: ['127.0.0.1:9094:9093']
    environment:
      <<: *notifier-environment
      TOCSIN_WEB_EXTERNAL_URL: http://localhost:9094

  evaluator-1:
    <<: *evaluator
    ports: ['127.0.0.1:8880:8880']
    environment:
      <<: *evaluator-environment
      TOCSIN_WEB_EXTERNAL_URL: http://localhost:8880

  evaluator-2:
    <<: *evaluator
    ports: ['127.0.0.1:8881:8880']
    environment:
      <<: *evaluator-environment
      TOCSIN_WEB_EXTERNAL_URL: http://localhost:8881

  redis:
    image: redis:7-bookworm
    restart: unless-stopped
    # Redis holds the cluster's state, so it must persist its data and never evict keys.
    command: [redis-server, --appendonly, 'yes', --maxmemory, 1gb, --maxmemory-policy, noeviction]
    mem_limit: 2g
    volumes:
      - redis:/data
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 5s
      timeout: 3s
      retries: 10

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    mem_limit: 1g
    command: [--config.file=/etc/prometheus/prometheus.yml, --web.enable-remote-write-receiver]
    volumes:
      - ./examples/cluster:/etc/prometheus:ro
    ports: ['127.0.0.1:9090:9090']
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1:9090/-/healthy']
      interval: 15s
      timeout: 3s
      retries: 4

  webhook:
    <<: *tocsin
    command: [webhook-printer, '--web.listen-address=:5001']
    environment:
      HEALTH_URL: http://127.0.0.1:5001/-/healthy

  # A mail server that keeps every email, and shows it in the browser.
  mailpit:
    image: axllent/mailpit:v1.30.1
    restart: unless-stopped
    mem_limit: 1g
    ports: ['127.0.0.1:8025:8025']
    healthcheck:
      test: [CMD, /mailpit, readyz]
      interval: 15s
      timeout: 3s
      retries: 4

volumes:
  redis:
