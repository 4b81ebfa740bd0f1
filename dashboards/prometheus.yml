# Scrapes one Weir process on this machine. See docs/MONITORING.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml
  - strimzi_rules.yml  # needed only for Strimzi's dashboards

scrape_configs:
  - job_name: weir  # the rules select this name
    static_configs:
      # For `weir broker`, use its weir.metrics.listener, which has port 9644 by default.
      - targets: ["127.0.0.1:8083"]
        # Needed only for Strimzi's dashboards, which select by these Kubernetes labels.
        # Both names must begin with the value of strimzi_io_cluster.
        labels:
          namespace: weir
          container: kafka
          strimzi_io_kind: KafkaConnect
          strimzi_io_cluster: weir
          strimzi_io_name: weir-kafka
          kubernetes_pod_name: weir-0
