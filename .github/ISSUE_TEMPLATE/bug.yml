name: Bug
description: Tocsin does something else than documented, or than Alertmanager or Prometheus do
labels: [bug]
body:
  - type: markdown
    attributes:
      value: >-
        Report vulnerabilities privately: see the Security tab. Deliberate differences from Alertmanager and Prometheus are
        in `docs/reference/compatibility.md`.
  - type: textarea
    id: happened
    attributes:
      label: What happened, and what did you expect?
      description: 'If it is about a notification: add the output of `tocsin explain LABELS` and `tocsin timeline`.'
    validations: { required: true }
  - type: textarea
    id: reproduce
    attributes:
      label: How to reproduce it
      description: The smallest configuration or rule file that shows it, and the alerts or commands. Remove secrets.
    validations: { required: true }
  - type: textarea
    id: logs
    attributes:
      label: Log
      description: Include each line that has a `stack` field in full.
      render: text
  - type: input
    id: version
    attributes:
      label: Version
      description: First line of `tocsin --version`
    validations: { required: true }
  - type: dropdown
    id: state
    attributes:
      label: Where is the state?
      options: [storage directory, Redis or Valkey]
    validations: { required: true }
