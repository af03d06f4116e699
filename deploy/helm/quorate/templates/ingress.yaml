{{- $ingress := .Values.ingress | default dict }}
{{- if $ingress.enabled }}
{{- $host := (urlParse (required "ingress.enabled needs gateways.publicUrl" .Values.gateways.publicUrl)).hostname }}
{{- if regexMatch "^[0-9.]+$|:" $host }}{{ fail "ingress.enabled needs a host name in gateways.publicUrl" }}{{ end }}
{{- /* The gateways serve only HTTPS, a browser without WebSockets must stay with one gateway, and blobs can be large. */}}
{{- $nginx := dict
  "nginx.ingress.kubernetes.io/backend-protocol" "HTTPS"
  "nginx.ingress.kubernetes.io/affinity" "cookie"
  "nginx.ingress.kubernetes.io/proxy-body-size" "0"
  "nginx.ingress.kubernetes.io/proxy-read-timeout" "3600" -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{ include "quorate.labels" (list . "gateway") }}
  annotations: {{ mergeOverwrite $nginx ($ingress.annotations | default dict) | toJson }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      {{- with $ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          - path: {{ include "quorate.pathBase" . | default "/" | quote }}
            pathType: Prefix
            backend: { service: { name: {{ include "quorate.name" . }}, port: { name: https } } }
{{- end }}
