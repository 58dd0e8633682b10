# Who is on call, for `npm start -- --oncall.file=examples/oncall/oncall.yml`. See docs/reference/oncall-yml.md.
people:
  # The quick start prints the pages for these contact methods. To get them on your phone, use `{ ntfy: TOPIC }`.
  alice: { contacts: [{ webhook: 'http://127.0.0.1:5001/' }] }
  bob: { contacts: [{ webhook: 'http://127.0.0.1:5001/' }] }

escalation_policies:
  # A receiver of `examples/quickstart/alertmanager.yml`, which gets the critical alerts.
  critical:
    steps:
      - { notify: [person: alice] }
      # Short, so that you see it soon. For production use 5m or 10m.
      - { after: 20s, notify: [person: bob] }
