# Configuration of the notifiers in docker-compose.yml.
global:
  template_language: handlebars
  smtp_smarthost: mailpit:1025
  smtp_from: tocsin@example.org
  # Mailpit has no certificate.
  smtp_require_tls: false

route:
  receiver: team
  group_by: [alertname, job]
  group_wait: 10s
  group_interval: 1m
  repeat_interval: 4h

receivers:
  - name: team
    email_configs:
      - to: team@example.org
        send_resolved: true
        headers: { Subject: '{{message.subject}}' }
    webhook_configs:
      - url: http://webhook:5001/
