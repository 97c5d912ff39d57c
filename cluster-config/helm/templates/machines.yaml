{{- $path := include "laconic.path" . }}
{{- $words := list $path "--out" "/state/run" "--metrics" "0.0.0.0:9551" }}
{{- with .Values.method }}{{ $words = concat $words (list "--method" .) }}{{ end }}
{{- with .Values.gossip }}{{ $words = concat $words (list "--gossip" .) }}{{ end }}
{{- if .Values.faults }}{{ $words = concat $words (list "--faults" "/etc/laconic/faults.conf") }}{{ end }}
{{- if and (gt (int .Values.gpus) 1) (not (include "laconic.typedGpus" .)) }}
  {{- $words = concat $words (list "--processes-per-worker" (toJson .Values.gpus)) }}
{{- end }}
{{- range concat .Values.options (list (base ($path | default "train.py"))) .Values.arguments }}
  {{- /* An upgrade reads 5000000 back as a float, whose plain text is 5e+06. */}}
  {{- $words = append $words (ternary . (toJson .) (kindIs "string" .)) }}
{{- end }}
{{- range $number := until (int .Values.machines) }}
{{- with $ }}
# A machine is a Deployment, because only that replaces a pod at once, and each time. A StatefulSet waits for a dead node to
# return, and a Job doubles its wait after each loss.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-{{ $number }}
  labels:
    {{- include "laconic.labels" . | nindent 4 }}
    role: machine
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels:
      {{- include "laconic.labels" . | nindent 6 }}
      machine: {{ .Release.Name }}-{{ $number }}
  template:
    metadata:
      {{- include "laconic.metadata" (list . (dict "role" "machine" "machine" (printf "%s-%d" .Release.Name $number))) | nindent 6 }}
    spec:
      {{- include "laconic.pod" (list . .Values) | nindent 6 }}
      hostname: {{ .Release.Name }}-{{ $number }}
      subdomain: {{ .Release.Name | quote }}
      {{- with .Values.serviceAccountName }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ .Values.noticeSeconds }}
      {{- with .Values.runtimeClassName }}
      runtimeClassName: {{ quote . }}
      {{- end }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "laconic.labels" . | nindent 20 }}
                    role: machine
                  # The pod that this one replaces may still be there. Its node would then look as full as any other.
                  matchExpressions:
                    - {key: machine, operator: NotIn, values: [{{ .Release.Name }}-{{ $number }}]}
      containers:
        - name: machine
          {{- include "laconic.member" . | nindent 10 }}
          command: [sh, /etc/laconic/init.sh, sh, /etc/laconic/start.sh]
          args: {{ toJson $words }}
          workingDir: /work
          env: {{ toJson .Values.env }}
          resources:
            requests: {cpu: {{ quote .Values.cpu }}, memory: {{ .Values.memory }}, ephemeral-storage: {{ .Values.disk }}}
            limits:
              memory: {{ .Values.memory }}
              {{- if .Values.gpus }}
              {{ .Values.gpuResource }}: {{ quote .Values.gpus }}
              {{- end }}
          volumeMounts:
            - {name: script, mountPath: /etc/laconic, readOnly: true}
            - {name: shm, mountPath: /dev/shm}
            {{- range list "work" "state" "scratch" "tmp" }}
            - {name: {{ . }}, mountPath: /{{ . }}}
            {{- end }}
            {{- range .Values.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: script, configMap: {name: {{ .Release.Name }}-script}}
        # A container has 64 MB there, too little for a model or a data loader.
        - {name: shm, emptyDir: {medium: Memory}}
        {{- range list "work" "state" "scratch" "tmp" }}
        - {name: {{ . }}, emptyDir: {}}
        {{- end }}
        {{- range .Values.volumes }}
        - {{ toJson . }}
        {{- end }}
---
{{- end }}
{{- end }}
# A drain takes the next machine only when the last one's replacement trains.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{- include "laconic.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "laconic.labels" . | nindent 6 }}
      role: machine
