# promtool 2.42 differs: it does not know these settings
global:
  body_size_limit: 15MB
  sample_limit: 1500
  target_limit: 30
  label_limit: 30
  label_name_length_limit: 200
  label_value_length_limit: 200
  keep_dropped_targets: 100
  metric_name_validation_scheme: utf8
  metric_name_escaping_scheme: underscores
  extra_scrape_metrics: true
  query_max_series: 1000000
  query_max_samples_read: 50000000
  query_max_duration: 45s
  scrape_protocols: [PrometheusProto, 'OpenMetricsText2.0.0', PrometheusText0.0.4]
  always_scrape_classic_histograms: true
scrape_configs:
  - job_name: new
    track_timestamps_staleness: true
    enable_compression: false
    scrape_protocols: ['OpenMetricsText1.0.0', 'PrometheusText1.0.0']
    fallback_scrape_protocol: PrometheusText0.0.4
    keep_dropped_targets: 5
    extra_scrape_metrics: false
    native_histogram_bucket_limit: 100
    native_histogram_min_bucket_factor: 1.1
  - job_name: legacy
    metric_name_validation_scheme: legacy
# warning: 26:36: native_histogram_bucket_limit is not supported yet by this version of Tocsin and has no effect: native histograms get classic buckets at powers of 2
# warning: 27:41: native_histogram_min_bucket_factor is not supported yet by this version of Tocsin and has no effect: native histograms get classic buckets at powers of 2
