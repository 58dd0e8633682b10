# Configuration of the quick start (`tocsin quickstart` or `npm start`): notifications are printed to its console.
global:
  # The chats that you add get Tocsin's messages instead of Alertmanager's.
  template_language: handlebars

route:
  receiver: console
  # Alerts with the same name are grouped into one notification.
  group_by: [alertname]
  # Short, so that you see notifications soon. For production use 30s, 5m, 4h.
  group_wait: 5s
  group_interval: 20s
  repeat_interval: 1h
  routes:
    # Watchdog always fires, to prove that rules are evaluated.
    - matchers: [alertname = Watchdog]
      receiver: nobody
    # The command that the quick start prints gives each alert a new ID, so each gets its own notification.
    - matchers: [alertname = HelloTocsin]
      group_by: [alertname, id]
    # Someone has to act on these alerts. `examples/oncall/` defines who is paged.
    - matchers: [severity = critical]
      receiver: critical

receivers:
  - name: nobody
  - name: console
    webhook_configs:
      # The quick start prints the webhooks that it receives here.
      - url: http://127.0.0.1:5001/
        # Tocsin's message, as a phone would show it. Without `payload`, a webhook gets Alertmanager's JSON.
        payload: &message
          receiver: '{{receiver}}'
          state: '{{state}}'
          title: '{{message.title}}'
          text: '{{> tocsin.push}}'
    # email_configs:
    #   - to: you@example.org
    #     from: tocsin@example.org
    #     smarthost: smtp.example.org:587
    #     headers: { Subject: '{{message.subject}}' }
  - name: critical
    webhook_configs:
      - url: http://127.0.0.1:5001/
        payload: *message
