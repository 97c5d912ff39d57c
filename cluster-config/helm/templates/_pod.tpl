{{- define "laconic.labels" -}}
app.kubernetes.io/name: laconic
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "laconic.annotations" -}}
prometheus.io/scrape: {{ .Values.prometheus.annotations | quote }}
prometheus.io/port: "9551"
{{- end }}

{{/* What all pods share. It takes the root, and the values that place the pod. */}}
{{- define "laconic.pod" -}}
{{- $values := (first .).Values -}}
{{- $place := last . -}}
# A service named laconic would otherwise set LACONIC_PORT.
enableServiceLinks: false
imagePullSecrets: {{ toJson $values.imagePullSecrets }}
nodeSelector: {{ toJson $place.nodeSelector }}
tolerations:
  {{- range list "unreachable" "not-ready" }}
  - {key: node.kubernetes.io/{{ . }}, operator: Exists, effect: NoExecute, tolerationSeconds: {{ $values.deadNodeSeconds }}}
  {{- end }}
  {{- range $place.tolerations }}
  - {{ toJson . }}
  {{- end }}
securityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "laconic.container" -}}
image: {{ .Values.image | quote }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* For the container of a machine or of the keeper. */}}
{{- define "laconic.member" -}}
{{ include "laconic.container" . }}
envFrom:
  - configMapRef: {name: {{ .Release.Name | quote }}}
  - secretRef: {name: {{ .Release.Name | quote }}}
ports:
  - {name: laconic, containerPort: 2551}
  - {name: metrics, containerPort: 9551}
readinessProbe:
  httpGet: {path: /ready, port: metrics}
  periodSeconds: 3
  timeoutSeconds: 3
  failureThreshold: 2
# A machine that only waits to deliver a finished run's files serves no page, and may wait for a day.
startupProbe:
  httpGet: {path: /alive, port: metrics}
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 17280
# For a process that hangs.
livenessProbe:
  httpGet: {path: /alive, port: metrics}
  periodSeconds: 20
  timeoutSeconds: 10
  failureThreshold: 15
{{- end }}
