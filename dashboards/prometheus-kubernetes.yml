# The scrape configuration for the namespace laconic of a Kubernetes cluster. prometheus-pod.yaml runs a Prometheus with it.
# It finds the pods of the Helm chart, of a permanent cluster (app: laconic), and of a Job of your own (app: train), by their port "metrics".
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
      - role: pod
        namespaces:
          names: [laconic]
        selectors:
          - role: pod
            label: app.kubernetes.io/name=laconic
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_container_port_name, __meta_kubernetes_pod_annotation_batch_kubernetes_io_job_completion_index]
        regex: metrics;.*|metrics-worker;0
        action: keep
      - source_labels: [__meta_kubernetes_pod_phase]
        regex: Pending|Succeeded|Failed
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
      - source_labels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_label_app_kubernetes_io_instance]
        regex: (.*);(.+)
        replacement: $1/$2
        target_label: cluster
      - source_labels: [__meta_kubernetes_pod_label_role]
        target_label: component
