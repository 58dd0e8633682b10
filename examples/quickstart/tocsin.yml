# Configuration of the evaluator in the quick start, in the format of prometheus.yml.
global:
  # Short, so that you see alerts soon. Usual values are 15s to 1m.
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rules.yml

# Tocsin's own metrics come from --metrics.scrape-self, which is on in the quick start. If notifier and evaluator are separate processes,
# list both here instead, as the job tocsin.
#
# If a node exporter runs on this machine, uncomment these lines to scrape it:
# scrape_configs:
#   - job_name: node
#     static_configs:
#       - targets: [localhost:9100]
