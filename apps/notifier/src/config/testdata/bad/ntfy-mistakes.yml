route:
  receiver: phone
receivers:
  - name: phone
    ntfy_configs:
      - title: a
      - topic: my alerts
      - { topic: a, token: b, token_file: c }
      - topic: a
        actions:
          - { action: http, label: b }
          - { action: open, label: b, url: 'https://example.com' }
          - { action: view, url: 'https://example.com' }
          - { action: http, label: b, url: 'https://example.com', method: get, body: c }
      - { topic: a, url: 'https://example.com' }
# 6:9 missing topic in ntfy_configs
# 7:9 a topic has up to 64 letters, digits, - and _
# 8:9 at most one of token & token_file must be configured
# 11:13 missing url of the action http
# 12:13 action must be view, http or broadcast
# 13:13 missing label of an action
# 14:13 a request with method get cannot have a body
# 15:21 unknown field "url"; use "api_url" for the server, and "topic" for the topic
# Alertmanager 0.25 differs: it does not have this setting
