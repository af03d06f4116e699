{{- /* `helm upgrade --reuse-values` supplies no defaults for values that the installed chart lacked. */}}
{{- $monitor := .Values.podMonitor | default dict }}
{{- if $monitor.enabled }}
{{- $name := include "quorate.name" . }}
{{- $labels := include "quorate.labels" (list . "gateway") -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  labels: {{ merge (fromYaml $labels) ($monitor.labels | default dict) | toJson }}
spec:
  selector:
    matchLabels: {{ $labels }}
  podMetricsEndpoints:
    - port: https
      scheme: https
      path: /metrics
      interval: {{ $monitor.interval | default "30s" }}
      authorization:
        credentials: { name: {{ required "podMonitor.tokenSecret must name a secret with the key token" $monitor.tokenSecret | quote }}, key: token }
      tlsConfig:
        # The certificate names the service, not the pod.
        serverName: {{ $name }}.{{ .Release.Namespace }}.svc
        ca: { secret: { name: {{ include "quorate.secret" . | quote }}, key: ca.crt } }
{{- end }}
