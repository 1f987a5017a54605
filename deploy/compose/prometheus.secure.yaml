global:
  scrape_interval: 5s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: weir-controller
    scheme: https
    tls_config: &tls
      ca_file: /run/secrets/ca.crt
      cert_file: /run/secrets/prometheus.crt
      key_file: /run/secrets/prometheus.key
    static_configs:
      - targets: ["controller-1:9194", "controller-2:9194", "controller-3:9194"]
  - job_name: weir-storage
    scheme: https
    tls_config: *tls
    static_configs:
      - targets: ["node-1:9294", "node-2:9294", "node-3:9294"]
