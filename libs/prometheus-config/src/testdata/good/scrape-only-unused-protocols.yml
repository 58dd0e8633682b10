# promtool 2.42 differs: it does not know scrape_protocols
scrape_configs:
  - job_name: web
    scrape_protocols: [OpenMetricsText2.0.0]
