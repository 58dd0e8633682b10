# The demo replaces DAY+2 by the date of the day after tomorrow.
people:
  # She has a new phone, and ntfy no longer knows this topic.
  alice: { contacts: [{ ntfy: alice-old-phone }] }
  bob: { contacts: [{ ntfy: bob }, { phone: '+12025550123', after: 3m }] }
  carol: { contacts: [{ ntfy: carol }] }
  dave: { contacts: [{ ntfy: dave }] }
  erin: { contacts: [{ ntfy: erin }] }
  frank: { contacts: [{ ntfy: frank }] }
  grace: { contacts: [{ ntfy: grace }] }

schedules:
  payments:
    location: Local
    rotations: [{ people: [alice, erin, bob], start: DAY-44 09:00 }]
  platform:
    location: Local
    rotations: [{ people: [bob, frank, grace], start: DAY-44 09:00 }]
    overrides: [{ person: frank, start: DAY+1 09:00, end: DAY+4 09:00 }]
  search:
    location: Local
    rotations: [{ people: [erin, dave], start: DAY-44 09:00 }]
  # This schedule has a gap on purpose, so that Tocsin warns about it.
  data:
    location: Local
    rotations: [{ people: [dave, erin], start: DAY+5 09:00 }]
    overrides: [{ person: erin, start: DAY-44 09:00, end: DAY+2 18:00 }]

escalation_policies:
  payments-oncall:
    steps:
      - { notify: [schedule: payments] }
      - { after: 5m, notify: [schedule: platform] }
      - { after: 15m, notify: [person: carol] }
  platform-oncall:
    steps:
      - { notify: [schedule: platform] }
      - { after: 15m, notify: [person: carol] }
  search-oncall:
    steps:
      - { notify: [schedule: search] }
      - { after: 15m, notify: [schedule: platform] }
  data-oncall:
    steps:
      - { notify: [schedule: data] }
      - { after: 15m, notify: [schedule: platform] }
