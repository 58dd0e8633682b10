groups:
  - name: logs
    type: vlogs
    on_no_data: keep
    rules:
      - { alert: Errors, expr: 'error | stats count() as errors | filter errors:>0' }
# promtool 2.42 differs: the field is vmalert's
# warning: 4:17: on_no_data has no effect: an alert on logs resolves when its query no longer returns it
