# Scrapes a permanent cluster: one server and four workers on this machine, on the ports of cluster-config/.
# Start with: prometheus --config.file=dashboards/prometheus-cluster.yml
global:
  scrape_interval: 5s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The alert rules know members by the job's name.
  - job_name: laconic
    # metrics_path is /metrics; / is a page for people, /alive and /ready are for the orchestrator.
    static_configs:
      - targets: ["127.0.0.1:9551", "127.0.0.1:9561", "127.0.0.1:9562", "127.0.0.1:9563", "127.0.0.1:9564"]
        # The dashboards let people choose one of several clusters by this label.
        labels: { cluster: here }
