{{- if .Values.prometheus.podMonitor }}
# The labels are those of dashboards/prometheus-kubernetes.yml.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{ toJson .Values.prometheus.labels }}
spec:
  selector:
    matchLabels: {{- include "laconic.labels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_phase], regex: Running, action: keep}
        - {targetLabel: job, replacement: laconic}
        - {targetLabel: cluster, replacement: "{{ .Release.Namespace }}/{{ .Release.Name }}"}
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        - {sourceLabels: [__meta_kubernetes_pod_label_role], targetLabel: component}
{{- end }}
{{- with .Values.prometheus.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Release.Name | quote }}
  labels: {{ toJson $.Values.prometheus.labels }}
spec: {{- nindent 2 . }}
{{- end }}
