scrape_configs:
  - job_name: web
    static_configs:
      - targets: ['ok:80', 'http://a.test:80']
# error: 4:28: "http://a.test:80" is not a valid hostname: write targets: ['a.test:80'], scheme: http
