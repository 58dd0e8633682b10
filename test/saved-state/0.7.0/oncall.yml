people:
  ann: { handoff_message: false, contacts: [{ webhook: "http://receivers.invalid/webhook" }] }
  ben: { handoff_message: false, contacts: [{ webhook: "http://receivers.invalid/webhook" }] }
schedules:
  db: { rotations: [{ people: [ann], start: 2026-01-05 09:00, shift: 1w }] }
