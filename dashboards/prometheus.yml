# Scrapes a run with --metrics 9551 on this machine. The first machine has the figures of all machines.
# Start with: prometheus --config.file=dashboards/prometheus.yml
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  # The alert rules know members by the job's name.
  - job_name: laconic
    # metrics_path is /metrics; / is a page for people, /alive and /ready are for the orchestrator.
    static_configs:
      - targets: ["127.0.0.1:9551"]
        # The dashboards let people choose one of several clusters by the first label. With the second, a good end is no alert.
        labels: { cluster: here, lifetime: run }
