# Scrapes the usual exporters of a machine. Remove what you do not run.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

scrape_configs:
  - job_name: node
    static_configs:
      - targets: [localhost:9100]

  - job_name: apache
    static_configs:
      - targets: [localhost:9117]

  # An existing Pushgateway. Its metrics already have their own job and instance labels.
  - job_name: pushgateway
    honor_labels: true
    static_configs:
      - targets: [localhost:9091]

rule_files:
  - rules.yml
