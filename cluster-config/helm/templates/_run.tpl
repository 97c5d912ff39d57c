{{/* Of the values that cannot change in a run. Earlier charts have no value method. */}}
{{- define "laconic.digest" -}}
{{- omit .Values "machines" (ternary "method" "" (empty .Values.method)) | toJson | sha256sum -}}
{{- end }}

{{/* What the installation has fixed: an upgrade reads it from the cluster. Raise "pods" when a template of a pod changes. */}}
{{- define "laconic.installed" -}}
{{- $found := lookup "v1" "ConfigMap" .Release.Namespace .Release.Name -}}
{{- $values := include "laconic.digest" . -}}
{{- dig "metadata" "annotations" "laconic/installed" (dict "machines" .Values.machines "values" $values "pods" 3 | toJson) $found -}}
{{- end }}

{{/* The numbers of machines that may lead, that must train, and that may train. */}}
{{- define "laconic.counts" -}}
{{- $first := (include "laconic.installed" . | fromJson).machines | int -}}
{{- $isElastic := and .Values.elastic (not .Values.gossip) (eq (.Values.method | default "auto") "auto") -}}
leaders: {{ min 3 $first }}
min: {{ ternary (min $first .Values.minMachines) $first $isElastic }}
max: {{ ternary (max $first .Values.maxMachines) $first $isElastic }}
{{- end }}

{{- define "laconic.domain" -}}
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The script's path in the image; empty if the value is the script's text. */}}
{{- define "laconic.path" -}}
{{ regexFind "^/[^\n]+/[^/\n]+\\.py$" .Values.script }}
{{- end }}

{{- define "laconic.check" -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" .Release.Name) }}
  {{- fail "the release's name must begin with a letter, and have at most 40 small letters, digits and hyphens" }}
{{- end }}
{{- if and .Release.IsUpgrade (not .Values.image) }}
  {{- fail "this upgrade lacks the run's values; add --reuse-values" }}
{{- end }}
{{- if not .Values.image }}
  {{- fail "image is missing; give --set image=NAME:TAG, with an image of cluster-config/image/Dockerfile" }}
{{- end }}
{{- if not (or (include "laconic.path" .) (contains "\n" .Values.script)) }}
  {{- fail "the script is missing; give --set-file script=train.py, or a path in the image, as in --set script=/srv/train.py" }}
{{- end }}
{{- range append (values .Values.modules) .Values.faults }}
  {{- if regexMatch "^\\S+\\.(py|conf)$" . }}
    {{- fail (printf "%s is a file's name, but the chart needs its text; give it with --set-file" .) }}
  {{- end }}
{{- end }}
{{- range dig "status" "conditions" list (lookup "batch/v1" "Job" .Release.Namespace .Release.Name) }}
  {{- if and $.Release.IsUpgrade (has .type (list "Complete" "Failed")) }}
    {{- fail "this run has ended; helm uninstall and helm install continue it, or begin the next run after a finished one" }}
  {{- end }}
{{- end }}
{{- if ne (int (include "laconic.installed" . | fromJson).pods) 3 }}
  {{- fail "another version of the chart has installed this run, and this one would replace all its pods; upgrade with that version" }}
{{- end }}
{{- range list "role" "machine" "app.kubernetes.io/name" "app.kubernetes.io/instance" }}
  {{- if hasKey ($.Values.podLabels | default dict) . }}
    {{- fail (printf "podLabels has %s, by which the chart finds its pods; give that label another name" .) }}
  {{- end }}
{{- end }}
{{- if ne (include "laconic.installed" . | fromJson).values (include "laconic.digest" .) }}
  {{- fail "only machines may change in a run, with --reuse-values; for another value, stop the run, and install it again" }}
{{- end }}
{{- $counts := include "laconic.counts" . | fromYaml }}
{{- $least := max $counts.leaders $counts.min }}
{{- if or (lt (int .Values.machines) $least) (gt (int .Values.machines) (int $counts.max)) }}
  {{- fail (printf "machines=%v is not allowed; this run was installed for %v to %v machines" .Values.machines $least $counts.max) }}
{{- end }}
{{- end }}
