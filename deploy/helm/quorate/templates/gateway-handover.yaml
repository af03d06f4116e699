{{- /*
Charts up to 0.9.0 ran the gateways as a Deployment. Helm would delete it before a pod of the StatefulSet is ready, and no gateway would serve.
The upgrade that finds it therefore keeps it. After Helm has waited, a hook of the same name replaces it, and is then deleted itself.
It gets the current pod, because a rollback to this revision creates it again, when earlier programs may no longer read the log.
*/}}
{{- $name := print (include "quorate.name" .) "-gateway" }}
{{- if lookup "apps/v1" "Deployment" .Release.Namespace $name }}
{{- $labels := include "quorate.labels" (list . "gateway") }}
{{- $hookLabels := include "quorate.labels" (list . "gateway-handover") }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
spec:
  {{- if .Values.gateways.replicas }}
  replicas: 1
  {{- end }}
  strategy: { rollingUpdate: { maxUnavailable: 0 } }
  selector:
    matchLabels: {{ $labels }}
  template:
    {{- include "quorate.gatewayPod" . | nindent 4 }}
        - { name: data, emptyDir: {} }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{ $hookLabels }}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  replicas: 0
  selector:
    matchLabels: {{ $hookLabels }}
  template:
    metadata:
      labels: {{ $hookLabels }}
    spec:
      {{- include "quorate.pod" (list . .Values.gateways) | nindent 6 }}
      containers:
        - name: gateway
          {{- include "quorate.container" (list . "gateway" .Values.gateways) | nindent 10 }}
          resources: {{ toJson .Values.gateways.resources }}
{{- end }}
