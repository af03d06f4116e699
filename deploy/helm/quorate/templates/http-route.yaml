{{- $route := .Values.httpRoute | default dict }}
{{- if $route.enabled }}
{{- $name := include "quorate.name" . }}
{{- $labels := include "quorate.labels" (list . "gateway") }}
{{- $host := (urlParse (required "httpRoute.enabled needs gateways.publicUrl" .Values.gateways.publicUrl)).hostname }}
{{- if regexMatch "^[0-9.]+$|:" $host }}{{ fail "httpRoute.enabled needs a host name in gateways.publicUrl" }}{{ end }}
{{- if not $route.parentRefs }}{{ fail "httpRoute.parentRefs must name a Gateway" }}{{ end }}
{{- if and .Values.existingSecret (not $route.caConfigMap) }}{{ fail "httpRoute.enabled with existingSecret needs httpRoute.caConfigMap" }}{{ end -}}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
  annotations: {{ $route.annotations | default dict | toJson }}
spec:
  parentRefs:
    {{- range $route.parentRefs }}
    - {{ merge (deepCopy .) (dict "group" "gateway.networking.k8s.io" "kind" "Gateway") | toJson }}
    {{- end }}
  hostnames: [{{ quote $host }}]
  rules:
    - matches: [{ path: { type: PathPrefix, value: {{ include "quorate.pathBase" . | default "/" | quote }} } }]
      backendRefs: [{ group: "", kind: Service, name: {{ $name }}, port: 443, weight: 1 }]
      # Some controllers end each request after 15 seconds by default. Watches and long waits last longer.
      timeouts: { request: 0s }
---
# The gateways serve only HTTPS.
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  targetRefs: [{ group: "", kind: Service, name: {{ $name }}, sectionName: https }]
  validation:
    hostname: {{ $name }}.{{ .Release.Namespace }}.svc
    caCertificateRefs: [{ group: "", kind: ConfigMap, name: {{ $route.caConfigMap | default (print $name "-ca") | quote }} }]
{{- if not $route.caConfigMap }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-ca
  labels: {{ $labels }}
data:
  ca.crt: {{ get (include "quorate.credentials" . | fromJson).data "ca.crt" | b64dec | quote }}
{{- end }}
{{- end }}
