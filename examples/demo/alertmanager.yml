# `tocsin demo` simulates a company with a Kubernetes cluster. Nothing leaves the machine: the demo is the proxy for all hosts.
global:
  http_config: { proxy_url: DEMO_PROXY }
  slack_api_url: http://slack.example.org/hook
  # The demo plays a whole day in seconds, so nothing may wait for the limits of ntfy and phones.
  delivery: { rate_limit: off }
  ntfy_api_url: http://ntfy.example.org
  twilio_api_url: http://twilio.example.org
  twilio_account_sid: AC00000000000000000000000000000000
  twilio_auth_token: demo
  twilio_from: '+12025550100'

route:
  receiver: platform-chat
  group_by: [alertname, namespace, node]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 4h
  routes:
    - matchers: [alertname="Watchdog"]
      receiver: heartbeat
      group_interval: 1m
      repeat_interval: 25m
    - matchers: [severity="critical"]
      receiver: platform-oncall
      routes:
        - { matchers: [team="payments"], receiver: payments-oncall }
        - { matchers: [team="search"], receiver: search-oncall }
        - { matchers: [team="data"], receiver: data-oncall }
    - { matchers: [severity="info"], repeat_interval: 1d }
    - { matchers: [team="payments"], receiver: payments-chat }
    - { matchers: [team="web"], receiver: web-chat }
    - { matchers: [team="search"], receiver: search-chat }
    - { matchers: [team="data"], receiver: data-chat }
    - { matchers: [team="office"], active_time_intervals: [office-hours], mute_time_intervals: [maintenance] }

inhibit_rules:
  - source_matchers: [severity="critical"]
    target_matchers: [severity="warning"]
    equal: [alertname, namespace]

receivers:
  - { name: payments-oncall, slack_configs: [{ channel: '#payments', send_resolved: true }] }
  - { name: platform-oncall, slack_configs: [{ channel: '#platform', send_resolved: true }] }
  - { name: search-oncall, slack_configs: [{ channel: '#search', send_resolved: true }] }
  - { name: data-oncall, slack_configs: [{ channel: '#data', send_resolved: true }] }
  - { name: payments-chat, slack_configs: [{ channel: '#payments' }] }
  - { name: platform-chat, slack_configs: [{ channel: '#platform' }] }
  - { name: web-chat, slack_configs: [{ channel: '#web' }] }
  - { name: search-chat, slack_configs: [{ channel: '#search' }] }
  - { name: data-chat, slack_configs: [{ channel: '#data' }] }
  - { name: heartbeat, webhook_configs: [{ url: 'http://heartbeat.example.org/' }] }

time_intervals:
  - name: office-hours
    time_intervals:
      [{ weekdays: ['monday:friday'], times: [{ start_time: '09:00', end_time: '18:00' }], location: Local }]
  - name: maintenance
    time_intervals: [{ weekdays: [wednesday], times: [{ start_time: '20:00', end_time: '23:00' }], location: Local }]
