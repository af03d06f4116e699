{{- $name := include "quorate.name" . }}
{{- include "quorate.checkVolumes" (list . "nodes") }}
{{- $labels := include "quorate.labels" (list . "node") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ $labels }}
  annotations: {{ merge (dict "quorate/pod-checksum" (include "quorate.nodeChecksum" .)) (.Values.nodes.annotations | default dict) | toJson }}
spec:
  replicas: {{ .Values.nodes.replicas }}
  serviceName: {{ $name }}-nodes
  # None is ready before the others run. Updates still go one by one, from the last pod to the first.
  podManagementPolicy: Parallel
  updateStrategy: { type: {{ .Values.nodes.updateStrategy | default "RollingUpdate" }} }
  minReadySeconds: 10
  selector:
    matchLabels: {{ $labels }}
  template:
    {{- include "quorate.nodePod" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ .Values.nodes.storage }} } }
        {{- with .Values.nodes.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{ $labels }}
spec:
  clusterIP: None
  # Nodes have to find each other to become ready.
  publishNotReadyAddresses: true
  selector: {{ $labels }}
  ports: [{ name: raft, port: 7000 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}-nodes
  labels: {{ $labels }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ $labels }}
