# Routes alerts to receivers, in Alertmanager's format. After a change, run:
#   tocsin check config /etc/tocsin/alertmanager.yml && systemctl reload tocsin
route:
  receiver: team
  group_by: [alertname]
  routes:
    # Watchdog always fires. Send it to a dead man's switch that pages you when it stops, and never to people.
    - matchers: [alertname = Watchdog]
      receiver: nobody

receivers:
  - name: nobody

  # This receiver notifies no one until you add an integration. Its alerts still appear in the web UI.
  - name: team
    # email_configs:
    #   - to: team@example.com
    #     from: tocsin@example.com
    #     smarthost: mail.example.com:587
    # slack_configs:
    #   - api_url: https://hooks.slack.com/services/…
    #     channel: '#alerts'
