# The scrape configuration for a cluster on Kubernetes. Prometheus runs in the same cluster and may list the pods of the namespace
# (a Role with get, list and watch on pods). Members are the pods with the label app: laconic or app: train that
# name their port "metrics", as those
# of cluster-config/kubernetes do; their metrics.host must not be the loopback there.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: laconic
    kubernetes_sd_configs:
      - role: pod
        namespaces:
          names: [laconic]
        selectors:
          - role: pod
            label: app in (laconic, train)
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_container_port_name, __meta_kubernetes_pod_annotation_batch_kubernetes_io_job_completion_index]
        regex: metrics;.*|metrics-worker;0
        action: keep
      - source_labels: [__meta_kubernetes_pod_phase]
        regex: Succeeded|Failed
        action: drop
      # Series keep their name when a pod moves to another address.
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
      # The first pod of a training Job has two members.
      - source_labels: [__meta_kubernetes_pod_name, __meta_kubernetes_pod_container_port_name]
        regex: (.*);metrics-worker
        replacement: $1-worker
        target_label: instance
      # The dashboards let people choose one of several clusters by this label.
      - source_labels: [__meta_kubernetes_namespace]
        target_label: cluster
      - source_labels: [__meta_kubernetes_pod_label_role]
        target_label: component
