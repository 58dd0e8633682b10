# Lists the scrape targets and rule files, in Prometheus's format. After a change, run:
#   tocsin check config /etc/tocsin/prometheus.yml && systemctl reload tocsin
global:
  scrape_interval: 15s
  evaluation_interval: 15s

# Add the files with your own rules here.
rule_files:
  # Alerts about Tocsin itself.
  - rules.yml
  - watchdog.yml

# Tocsin's own metrics come from TOCSIN_METRICS_SCRAPE_SELF in /etc/default/.
scrape_configs:
  # A node exporter, if one runs on this machine.
  - job_name: node
    static_configs:
      - targets: [localhost:9100]
        # Notifications call this machine "localhost" unless you give it a name.
        # labels: { instance: my-server }
