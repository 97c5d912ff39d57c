{{- include "laconic.check" . }}
{{- $counts := include "laconic.counts" . | fromYaml }}
{{- $leaders := list }}
{{- range until (int $counts.leaders) }}
  {{- $leaders = append $leaders (printf "%s-%d.%s:2551" $.Release.Name . (include "laconic.domain" $)) }}
{{- end }}
# With these variables and the secret, laconic join and laconic stop need no options.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
  annotations:
    laconic/installed: {{ include "laconic.installed" . | quote }}
data:
  LACONIC_LEADERS: {{ join "," $leaders | quote }}
  LACONIC_MEMBERS: {{ list $counts.min $counts.max | uniq | join ".." | quote }}
  LACONIC_KEEPER: "{{ .Release.Name }}-keeper.{{ include "laconic.domain" . }}:2551"
  LACONIC_NOTICE: "{{ .Values.noticeSeconds }}s"
  LACONIC_STATE: /state
  # The supervisor reads the run's warnings from the live page. With existingSecret, equal values must give an equal chart.
  {{- $key := ternary (randAlphaNum 24) (include "laconic.digest" .) (empty .Values.existingSecret) }}
  {{- $found := lookup "v1" "ConfigMap" .Release.Namespace .Release.Name }}
  LACONIC_PAGE_KEY: {{ dig "data" "LACONIC_PAGE_KEY" $key $found | quote }}
  # Each script compares these with what it uses.
  LACONIC_RESERVED_GPUS: {{ toJson .Values.gpus | quote }}
  LACONIC_RESERVED_KEEPER: {{ .Values.keeper.storage }}
  {{- if not (include "laconic.typedVariable" (list . "LACONIC_STATE")) }}
  LACONIC_RESERVED_DISK: {{ .Values.disk }}
  {{- end }}
  # For the caches of PyTorch and Hugging Face.
  HOME: /scratch
  USER: laconic
  {{- if ne $counts.min $counts.max }}
  LACONIC_ELASTIC: "true"
  {{- end }}
{{- if not .Values.existingSecret }}
---
# Each installation has a secret of its own, from which all keys follow.
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
data:
  {{- $installed := lookup "v1" "Secret" .Release.Namespace .Release.Name }}
  LACONIC_SECRET: {{ dig "data" "LACONIC_SECRET" (randAlphaNum 48 | b64enc) $installed }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-script
  labels: {{- include "laconic.labels" . | nindent 4 }}
data:
  init.sh: {{ .Files.Get "files/init.sh" | toJson }}
  start.sh: {{ .Files.Get "files/start.sh" | toJson }}
  faults.conf: {{ toJson .Values.faults }}
  {{- if not (include "laconic.path" .) }}
  train.py: {{ toJson .Values.script }}
  {{- end }}
  {{- range $name, $text := .Values.modules }}
  {{ $name }}.py: {{ toJson $text }}
  {{- end }}
---
# Gives each pod its name. A machine needs that name before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "laconic.labels" . | nindent 4 }}
  ports:
    - {name: laconic, port: 2551}
