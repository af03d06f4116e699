{{- $name := include "quorate.name" . }}
{{- include "quorate.checkVolumes" (list . "gateways") }}
{{- $volume := include "quorate.gatewayVolume" . | fromJson }}
{{- $labels := include "quorate.labels" (list . "gateway") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "quorate.gateways" . }}
  labels: {{ $labels }}
  {{- with .Values.gateways.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- with .Values.gateways.replicas }}
  replicas: {{ . }}
  {{- end }}
  serviceName: {{ $name }}
  # A gateway that is down must not keep the others from starting. Updates still go one by one.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ $labels }}
  template:
    {{- include "quorate.gatewayPod" . | nindent 4 }}
  # The audit log and the history.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ $volume.storage }} } }
        {{- with $volume.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
  {{- with .Values.gateways.serviceAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.gateways.serviceType }}
  # Only a browser that cannot open a WebSocket needs to stay with one gateway.
  sessionAffinity: ClientIP
  selector: {{ $labels }}
  ports: [{ name: https, port: 443, targetPort: https, appProtocol: https }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-gateway
  labels: {{ $labels }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
