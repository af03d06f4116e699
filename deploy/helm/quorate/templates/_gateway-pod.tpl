{{/* Its last lines are the volumes. The workload adds the volume `data`. */}}
{{- define "quorate.gatewayPod" -}}
{{- $labels := include "quorate.labels" (list . "gateway") -}}
metadata:
  labels: {{ include "quorate.podLabels" (list . "gateway" .Values.gateways) }}
  {{- include "quorate.podAnnotations" (list . .Values.gateways) | nindent 2 }}
spec:
  {{- with include "quorate.serviceAccount" . }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- include "quorate.pod" (list . .Values.gateways) | nindent 2 }}
  topologySpreadConstraints:
    - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: {{ $labels }} } }
  {{- include "quorate.certificate" (list . "--gateways=gateway" .Values.gateways) | nindent 2 }}
  containers:
    - name: gateway
      {{- include "quorate.container" (list . "gateway" .Values.gateways) | nindent 6 }}
      args:
        - --urls=https://0.0.0.0:8443
        - --members={{ include "quorate.peers" . }}
        - --data=/data/gateway
        - --Cluster:Tls=/tls/gateway
        - --Cluster:SecretFile=/secret/secret
        - --Gateway:Tls=/https
        - --Gateway:AllowedOrigins={{ include "quorate.origins" . }}
        {{- with .Values.gateways.publicUrl }}
        {{- range keys ($.Values.gateways.settings | default dict) }}
        {{- if has (replace "__" ":" . | lower) (list "alerts:consoleurl" "gateway:pathbase") }}
        {{- fail (printf "gateways.settings: remove %s, because gateways.publicUrl sets it" .) }}
        {{- end }}
        {{- end }}
        - --Alerts:ConsoleUrl={{ trimSuffix "/" . }}
        {{- end }}
        {{- with include "quorate.pathBase" . }}
        - --Gateway:PathBase={{ . }}
        {{- end }}
        {{- /* Older Kubernetes versions restrict the names of variables. Other keys, such as a group /platform/ops, become arguments. */}}
        {{- $variable := "^[A-Za-z_][A-Za-z0-9_.:-]*$" }}
        {{- range $key, $value := .Values.gateways.settings }}
        {{- if contains "=" $key }}{{ fail (printf "gateways.settings: the key %q cannot contain '='" $key) }}{{ end }}
        {{- if not (regexMatch $variable $key) }}
        - {{ printf "--%s=%s" (replace "__" ":" $key) (kindIs "string" $value | ternary $value (toJson $value)) | quote }}
        {{- end }}
        {{- end }}
      env:
        - { name: HOME, value: /tmp }
        {{- /* Many people can read a pod's log, and a pod's token must end with the pod. gateways.settings can override both. */}}
        {{- $defaults := dict "Auth__SignInLink" "false" "Auth__AdminTokenTtl" "15m" }}
        {{- $given := keys (.Values.gateways.settings | default dict) | join "," | replace ":" "__" | lower | splitList "," }}
        {{- range $key, $value := $defaults }}
        {{- if not (has (lower $key) $given) }}
        - { name: {{ $key }}, value: {{ quote $value }} }
        {{- end }}
        {{- end }}
        {{- range $key, $value := .Values.gateways.settings }}
        {{- if regexMatch $variable $key }}
        - { name: {{ replace ":" "__" $key | quote }}, value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }} }
        {{- end }}
        {{- end }}
      {{- with .Values.gateways.settingsSecret }}
      envFrom: [{ secretRef: { name: {{ quote . }} } }]
      {{- end }}
      ports: [{ name: https, containerPort: 8443 }]
      livenessProbe: { httpGet: { path: /healthz/live, port: https, scheme: HTTPS }, timeoutSeconds: 5, failureThreshold: 9 }
      # Unlike /healthz/ready, this keeps the pod in the service without a quorum, when the console is needed most.
      readinessProbe: { httpGet: { path: /healthz/serving, port: https, scheme: HTTPS }, timeoutSeconds: 5, periodSeconds: 3 }
      # It goes on serving until the service has stopped sending callers here.
      lifecycle: { preStop: { exec: { command: [sleep, "5"] } } }
      resources: {{ toJson .Values.gateways.resources }}
      volumeMounts:
        {{- include "quorate.mounts" . | nindent 8 }}
        - { name: data, mountPath: /data }
        - { name: https, mountPath: /https }
        {{- range .Values.gateways.extraVolumeMounts }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    {{- include "quorate.volumes" . | nindent 4 }}
    {{- range .Values.gateways.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
    - name: https
      secret:
        secretName: {{ include "quorate.secret" . }}
        items: [{ key: tls.crt, path: tls.crt }, { key: tls.key, path: tls.key }, { key: ca.crt, path: ca.crt }]
{{- end }}

{{/* The name of a StatefulSet has at most 52 characters, because a label appends a hash to it. */}}
{{- define "quorate.gateways" -}}
{{ include "quorate.name" . | trunc 44 | trimSuffix "-" }}-gateway
{{- end }}

{{/*
JSON: the `storage` and `storageClass` of the gateways' volumes. `helm upgrade --reuse-values` supplies no defaults for values that the
installed chart lacked. The default class is the installed one, so that a new class for the nodes leaves the gateways alone.
*/}}
{{- define "quorate.gatewayVolume" -}}
{{- $class := .Values.nodes.storageClass | default "" }}
{{- range dig "spec" "volumeClaimTemplates" list (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "quorate.gateways" .)) }}
{{- $class = .spec.storageClassName | default "" }}
{{- end }}
{{- dict "storage" (.Values.gateways.storage | default "5Gi") "storageClass" (.Values.gateways.storageClass | default $class) | toJson }}
{{- end }}
