route:
  receiver: default
  group_by: [alertname]
  group_wait: 0s
  group_interval: 1s
  repeat_interval: 4h
  routes:
    - { matchers: [alertname="EndsLater"], receiver: default, group_interval: 1m }
    - { matchers: [alertname="Pending"], receiver: unavailable, group_interval: 1h }
    - { matchers: [alertname="Failed"], receiver: refusing, group_interval: 1h }
    - { matchers: [alertname="Closing"], receiver: default, on_muted: close }
    - { matchers: [alertname="Chat"], receiver: chat }
    - { matchers: [alertname="Email"], receiver: email, group_interval: 1h }
    - { matchers: [alertname="Unfinished"], receiver: hanging, group_interval: 1h }
inhibit_rules:
  - source_matchers: [severity="critical"]
    target_matchers: [severity="warning"]
    equal: [instance]
receivers:
  - name: default
    webhook_configs: [{ url: "http://receivers.invalid/webhook" }]
  - name: unavailable
    webhook_configs: [{ url: "http://receivers.invalid/webhook/unavailable" }]
  - name: refusing
    webhook_configs: [{ url: "http://receivers.invalid/webhook/refusing" }]
  - name: chat
    slack_configs: [{ app_token: xoxb, app_url: "http://receivers.invalid/slack", channel: "#alerts", thread: true, send_resolved: true }]
  - name: email
    email_configs: [{ to: "ops@x.org, gray@x.org, gone@x.org", from: tocsin@x.org, smarthost: "mail.invalid:25", require_tls: false }]
  - name: hanging
    webhook_configs: [{ url: "http://receivers.invalid/webhook/hanging", timeout: 1h }]
