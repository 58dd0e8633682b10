# promtool 2.42 differs: Debian builds it without this mechanism
scrape_configs:
  - job_name: pods
    kubernetes_sd_configs:
      - role: pod
# warning: 5:7: kubernetes_sd_configs is not supported yet by this version of Tocsin and its targets are not scraped: use static_configs, file_sd_configs, http_sd_configs or dns_sd_configs
