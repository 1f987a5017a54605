global:
  scrape_interval: 5s
  evaluation_interval: 15s
rule_files: [alerts.yaml]
scrape_configs:
  - job_name: weir-controller
    static_configs:
      - targets: ["controller-1:9194", "controller-2:9194", "controller-3:9194"]
  - job_name: weir-storage
    static_configs:
      - targets: ["node-1:9294", "node-2:9294", "node-3:9294"]
