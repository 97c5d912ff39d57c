{{- $name := printf "%s-supervisor" .Release.Name }}
{{- $machines := list }}
{{- range until (int (include "laconic.counts" . | fromYaml).max) }}
  {{- $machines = append $machines (printf "%s-%d" $.Release.Name .) }}
{{- end }}
# This Job stands for the run. It frees the machines at the end, and then completes or fails as the run has done.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
spec:
  # Only lost pods count. The supervisor lowers this limit to fail the Job: a podFailurePolicy would wait for a dead node.
  backoffLimit: 1000
  template:
    metadata: {{- include "laconic.metadata" (list . (dict "role" "supervisor")) | nindent 6 }}
    spec:
      {{- include "laconic.pod" (list . .Values.keeper) | nindent 6 }}
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 1
      containers:
        - name: supervisor
          {{- include "laconic.container" . | nindent 10 }}
          command: [python3, -u, /etc/laconic/supervisor.py, {{ .Release.Name | quote }}]
          env:
            - name: LACONIC_PAGE_KEY
              valueFrom:
                configMapKeyRef: {name: {{ .Release.Name | quote }}, key: LACONIC_PAGE_KEY}
          resources:
            requests: {cpu: 10m, memory: 64Mi}
            limits: {memory: 256Mi}
          volumeMounts:
            - {name: supervisor, mountPath: /etc/laconic, readOnly: true}
      volumes:
        - {name: supervisor, configMap: {name: {{ $name }}}}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
data: {{- (.Files.Glob "files/*.py").AsConfig | nindent 2 }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list]}
  - {apiGroups: [apps], resources: [deployments], verbs: [list]}
  - {apiGroups: [apps], resources: [deployments/scale], resourceNames: {{ toJson $machines }}, verbs: [patch]}
  - {apiGroups: [batch], resources: [jobs], resourceNames: [{{ .Release.Name | quote }}], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}}
