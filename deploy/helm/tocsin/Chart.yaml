apiVersion: v2
name: tocsin
description: An Alertmanager-compatible notifier, and an evaluator of Prometheus rules
type: application
# Both are the version of Tocsin.
version: 0.7.0
appVersion: 0.7.0
kubeVersion: '>=1.25.0-0'
