# Alice and Bob alternate shifts: `npm start -- --oncall.file=examples/oncall/schedule.yml`. `bin/tocsin oncall` shows who is on call.
people:
  alice: { contacts: [{ webhook: 'http://127.0.0.1:5001/' }] }
  bob: { contacts: [{ webhook: 'http://127.0.0.1:5001/' }] }

schedules:
  main:
    rotations:
      # Short, so that you see a change. The default is a week.
      - { people: [alice, bob], start: 2026-01-01 00:00, shift: 1h }

escalation_policies:
  critical:
    steps:
      - { notify: [schedule: main] }
