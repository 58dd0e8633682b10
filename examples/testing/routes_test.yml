# Run with: tocsin test routes examples/testing/routes_test.yml
config: alertmanager.yml

tests:
  - name: critical alerts go to the pager, everything else to the chat
    alerts:
      - labels: { alertname: DiskFull, severity: critical, cluster: a }
      - labels: { alertname: DiskFull, severity: warning, cluster: a }
    expect:
      receivers: [pager, team-chat]
      groups:
        - receiver: pager
          labels: { alertname: DiskFull, cluster: a }
          alerts: [{ severity: critical }]
        - receiver: team-chat
          alerts: [{ severity: warning }]

  - name: the pager is notified of a resolved alert within a minute
    duration: 10m
    alerts:
      - labels: { alertname: DiskFull, severity: critical, cluster: a }
        endsAt: 5m
    expect:
      notifications:
        - { at: 10s, receiver: pager, status: firing, alerts: [DiskFull] }
        - { at: 5m10s, receiver: pager, status: resolved, alerts: [DiskFull] }

  - name: ClusterDown inhibits the warnings of its cluster
    alerts:
      - labels: { alertname: ClusterDown, severity: critical, cluster: a }
      - labels: { alertname: Slow, severity: warning, cluster: a }
        at: 20s
      - labels: { alertname: Slow, severity: warning, cluster: b }
        at: 20s
    expect:
      notifications:
        - { receiver: pager, alerts: [ClusterDown] }
        - { at: 50s, receiver: team-chat, alerts: [{ alertname: Slow, cluster: b }] }

  - name: alerts about batch jobs are muted until the morning
    at: 2026-01-06T05:00:00Z
    duration: 3h
    alerts:
      - labels: { alertname: JobFailed, team: batch }
    expect:
      notifications:
        # 08:00 in Berlin is 07:00 UTC, and the group's next flush is 30 seconds later.
        - { at: 2026-01-06T07:00:30Z, receiver: team-chat, reason: first notification }

  - name: silenced alerts are not notified
    alerts:
      - labels: { alertname: DiskFull, severity: critical, cluster: a }
    silences:
      - matchers: [cluster="a", 'alertname=~"Disk.*"']
        comment: disks are being replaced
    expect:
      receivers: [pager]
      notifications: []
