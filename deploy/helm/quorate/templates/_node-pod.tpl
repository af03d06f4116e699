{{- define "quorate.nodePod" -}}
{{- $labels := include "quorate.labels" (list . "node") -}}
metadata:
  labels: {{ include "quorate.podLabels" (list . "node" .Values.nodes) }}
  {{- include "quorate.podAnnotations" (list . .Values.nodes) | nindent 2 }}
spec:
  {{- with include "quorate.serviceAccount" . }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- include "quorate.pod" (list . .Values.nodes) | nindent 2 }}
  affinity:
    podAntiAffinity:
      {{- $apart := printf "{ topologyKey: %q, labelSelector: { matchLabels: %s } }" .Values.nodes.topologyKey $labels }}
      {{- if eq .Values.nodes.antiAffinity "required" }}
      requiredDuringSchedulingIgnoredDuringExecution: [{{ $apart }}]
      {{- else }}
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ $apart }} }]
      {{- end }}
  {{- include "quorate.certificate" (list . "--nodes=$(POD)" .Values.nodes) | nindent 2 }}
  containers:
    - name: node
      {{- include "quorate.container" (list . "node" .Values.nodes) | nindent 6 }}
      args:
        - --id=$(POD)
        - --tls=/tls/$(POD)
        {{- include "quorate.nodeOptions" . | nindent 8 }}
      env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
      ports: [{ name: raft, containerPort: 7000 }, { name: probes, containerPort: 7080 }]
      livenessProbe: { httpGet: { path: /healthz/live, port: probes }, timeoutSeconds: 5, failureThreshold: 6 }
      readinessProbe: { httpGet: { path: /healthz/ready, port: probes }, timeoutSeconds: 5, periodSeconds: 2, successThreshold: 2 }
      resources: {{ toJson .Values.nodes.resources }}
      volumeMounts:
        {{- include "quorate.mounts" . | nindent 8 }}
        - { name: data, mountPath: /data }
        {{- range .Values.nodes.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    {{- include "quorate.volumes" . | nindent 4 }}
    {{- range .Values.nodes.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{/* Changes whenever an upgrade makes Kubernetes restart the nodes. */}}
{{- define "quorate.nodeChecksum" -}}
{{ print (include "quorate.nodePod" .) .Values.nodes.updateStrategy | sha256sum }}
{{- end }}
