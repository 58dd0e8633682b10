namespace: team-a
groups:
  - name: a
    source_tenants: [one, two]
    align_evaluation_time_on_interval: true
    evaluation_delay: 1m
    remote_write: [{ url: http://mimir.example/api/v1/push }]
    partial_response_strategy: fail
    rules:
      - record: a:b
        expr: sum(b)
# warning: 1:12: namespace has no effect: a group is identified by its file
# warning: 4:21: source_tenants has no effect: the datasource decides which tenants are queried
# warning: 5:40: align_evaluation_time_on_interval has no effect: use eval_alignment
# warning: 7:19: remote_write has no effect: recorded series go to the remote_write targets of the configuration
# warning: 8:32: unknown partial_response_strategy "fail" is ignored; use abort or warn
# promtool 2.42 differs: the fields are those of Mimir, Loki and Thanos
