# promtool 2.42 differs: it has this mechanism
scrape_configs:
  - job_name: pods
    kubernetes_sd_configs:
      - role: pod
# error: 5:7: kubernetes_sd_configs is not supported yet by this version of Tocsin: use static_configs, file_sd_configs, http_sd_configs or dns_sd_configs
