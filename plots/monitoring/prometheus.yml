# Scrapes three nodes of `crashq serve FILE --metrics-port 15692`.
global:
  scrape_interval: 1s
  evaluation_interval: 1s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: rabbitmq
    metrics_path: /metrics/per-object
    static_configs:
      - targets: ["127.0.0.1:15692", "127.0.0.1:15693", "127.0.0.1:15694"]
