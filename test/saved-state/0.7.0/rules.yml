groups:
  - name: saved
    interval: 1s
    rules:
      - { record: "job:up:sum", expr: sum by (job) (up) }
      - { alert: RuleFiring, expr: firing }
      - { alert: RulePending, expr: pending, for: 1h }
      - { alert: RuleKept, expr: kept, keep_firing_for: 1h }
      - { alert: RuleResolved, expr: resolved }
      - { alert: RuleQueued, expr: queued }
