# Who is notified of which alerts, in the format of Alertmanager. After a change:
#   tocsin check config /etc/tocsin/alertmanager.yml && systemctl reload tocsin
route:
  receiver: team
  group_by: [alertname]
  routes:
    # Watchdog always fires. Send it to a service that calls you when it stops, never to people.
    - matchers: [alertname = Watchdog]
      receiver: nobody

receivers:
  - name: nobody

  # It shows alerts on the web page, and notifies nobody until you add an integration.
  - name: team
    # email_configs:
    #   - to: team@example.com
    #     from: tocsin@example.com
    #     smarthost: mail.example.com:587
    # slack_configs:
    #   - api_url: https://hooks.slack.com/services/…
    #     channel: '#alerts'
