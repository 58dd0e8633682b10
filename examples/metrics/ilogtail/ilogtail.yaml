# Pipeline of LoongCollector: takes metrics on port 18888 and sends them to Tocsin by remote write.
enable: true
global:
  # flusher_prometheus requires this version, which only a few inputs support.
  StructureType: v2
inputs:
  - Type: service_http_server
    Format: prometheus
    Address: localhost:18888
flushers:
  - Type: flusher_prometheus
    Endpoint: http://localhost:8880/api/v1/write
