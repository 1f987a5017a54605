# Put in your machines; `weir generate prometheus-config` does so for a cluster that runs.
# Rules and dashboards rely on the names of the jobs. Several clusters in one Prometheus each need
# their own value of the label `namespace`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: weir-controller
    static_configs:
      - targets: ["c1:9194", "c2:9194", "c3:9194"]
  - job_name: weir-storage
    static_configs:
      - targets: ["node-1:9294", "node-2:9294", "node-3:9294"]
