# The rules of `tocsin demo`: typical Kubernetes alerts, with simplified expressions.
groups:
  - name: kubernetes-apps
    rules:
      - alert: KubePodCrashLooping
        expr: kube_pod_container_status_waiting_reason{reason="CrashLoopBackOff"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A container keeps crashing.
          description: 'Pod {{ $labels.namespace }}/{{ $labels.pod }} exits soon after each restart.'
          runbook_url: https://runbooks.example.org/KubePodCrashLooping
      - alert: KubePodNotReady
        expr: kube_pod_status_ready < 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A pod cannot take traffic.
          description: 'Pod {{ $labels.namespace }}/{{ $labels.pod }} is not ready.'
          runbook_url: https://runbooks.example.org/KubePodNotReady
      - alert: KubeDeploymentReplicasMismatch
        expr: kube_deployment_status_replicas_unavailable > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A deployment is short of replicas.
          description: 'Deployment {{ $labels.namespace }}/{{ $labels.deployment }} lacks {{ $value }} replicas.'
          runbook_url: https://runbooks.example.org/KubeDeploymentReplicasMismatch
      - alert: KubeStatefulSetReplicasMismatch
        expr: kube_statefulset_status_replicas_ready < 3
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A stateful set is short of replicas.
          description: 'StatefulSet {{ $labels.namespace }}/{{ $labels.statefulset }} has {{ $value }} of 3 replicas.'
          runbook_url: https://runbooks.example.org/KubeStatefulSetReplicasMismatch
      - alert: KubeHpaMaxedOut
        expr: kube_horizontalpodautoscaler_status_current_replicas >= 20
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: An autoscaler cannot add more pods.
          description: 'HPA {{ $labels.namespace }}/{{ $labels.horizontalpodautoscaler }} runs 20 of 20 replicas.'
          runbook_url: https://runbooks.example.org/KubeHpaMaxedOut
      - alert: KubeJobFailed
        expr: kube_job_failed > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A batch job ended with an error.
          description: 'Job {{ $labels.namespace }}/{{ $labels.job_name }} gave up after its last retry.'
          runbook_url: https://runbooks.example.org/KubeJobFailed
      - alert: CPUThrottlingHigh
        expr: container_cpu_throttled_ratio > 0.25
        for: 1m
        labels: { severity: info }
        annotations:
          summary: A container keeps hitting its CPU limit.
          description: '{{ $labels.pod }} is throttled more than a quarter of the time.'
          runbook_url: https://runbooks.example.org/CPUThrottlingHigh
  - name: kubernetes-system
    rules:
      - alert: KubePersistentVolumeFillingUp
        expr: kubelet_volume_available_ratio < 0.03
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A volume is almost full.
          description: 'Volume {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} has {{ $value | humanizePercentage }} of its capacity left.'
          runbook_url: https://runbooks.example.org/KubePersistentVolumeFillingUp
      - alert: KubeAPIErrorBudgetBurn
        expr: apiserver_request_error_ratio > 0.0144
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Too many Kubernetes API requests fail.
          description: '{{ $value | humanizePercentage }} of the requests to the API server fail.'
          runbook_url: https://runbooks.example.org/KubeAPIErrorBudgetBurn
      - alert: NodeFilesystemAlmostOutOfSpace
        expr: node_filesystem_avail_percent < 3
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A disk is more than 97% full.
          description: '{{ $labels.mountpoint }} on {{ $labels.node }} is down to {{ $value | printf "%.1f" }}% free.'
          runbook_url: https://runbooks.example.org/NodeFilesystemAlmostOutOfSpace
      - alert: KubeNodeNotReady
        expr: kube_node_status_ready < 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A node cannot run pods.
          description: '{{ $labels.node }} is not ready.'
          runbook_url: https://runbooks.example.org/KubeNodeNotReady
      - alert: TargetDown
        expr: up < 1
        for: 1m
        labels: { severity: warning, namespace: monitoring, team: platform }
        annotations:
          summary: Scrapes are failing.
          description: '{{ $labels.instance }} of the job {{ $labels.job }} does not answer.'
          runbook_url: https://runbooks.example.org/TargetDown
  - name: shop
    rules:
      - alert: SearchLatencyHigh
        expr: http_request_duration_p99_seconds{service="search"} > 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Searching is slow.
          description: 'One in a hundred requests takes {{ $value | humanizeDuration }} or more.'
          runbook_url: https://runbooks.example.org/SearchLatencyHigh
      - alert: CheckoutLatencyHigh
        expr: http_request_duration_p99_seconds{service="checkout"} > 2
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Paying is slow.
          description: 'One in a hundred requests takes {{ $value | humanizeDuration }} or more.'
          runbook_url: https://runbooks.example.org/CheckoutLatencyHigh
      - alert: Watchdog
        expr: vector(1)
        labels: { severity: none }
        annotations:
          summary: Always fires, to show that alerts are delivered.
