# Series that Strimzi's dashboards query and that Prometheus derives from Weir's metrics.
groups:
  # Kafka reports these as moving averages. Weir's shards do the work of both of its thread pools.
  - name: weir-strimzi-rates
    rules:
      - record: kafka_network_socketserver_networkprocessoravgidle_percent
        expr: 1 - avg without (shard) (rate(weir_shard_cpu_seconds_total[2m]))
      - record: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent
        expr: 1 - avg without (shard) (rate(weir_shard_cpu_seconds_total[2m]))
      - record: kafka_server_raftmetrics_append_records_rate
        expr: rate(kafka_server_raftmetrics_log_end_offset{job="weir"}[2m])

  # The process stands in for the container. Remove this group on Kubernetes, where the kubelet
  # reports these series.
  - name: weir-strimzi-resources
    rules:
      - record: container_memory_usage_bytes
        expr: >
          label_replace(process_resident_memory_bytes{job="weir"},
                        "pod", "$1", "kubernetes_pod_name", "(.+)")
      - record: container_cpu_usage_seconds_total
        expr: >
          label_replace(process_cpu_seconds_total{job="weir"},
                        "pod", "$1", "kubernetes_pod_name", "(.+)")
      - record: kubelet_volume_stats_available_bytes
        expr: >
          label_replace(weir_data_directory_available_bytes,
                        "persistentvolumeclaim", "data-$1", "kubernetes_pod_name", "(.+)")
