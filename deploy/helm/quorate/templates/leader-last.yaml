{{- if and .Values.nodes.leaderLast (gt (int .Values.nodes.replicas) 1) }}
{{- $labels := include "quorate.labels" (list . "leader-last") -}}
# Pod 0 is restarted last. With the leader there, leadership is not passed from one pod that is about to stop to the next.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "quorate.name" . }}-leader-last
  labels: {{ $labels }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 1
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      {{- include "quorate.pod" (list . .Values.gateways) | nindent 6 }}
      {{- /* An account that the chart creates may not exist before the upgrade. */}}
      {{- $account := .Values.serviceAccount | default dict }}
      {{- if and $account.name (not $account.create) }}
      serviceAccountName: {{ quote $account.name }}
      {{- end }}
      restartPolicy: Never
      {{- include "quorate.certificate" (list . "--gateways=gateway") | nindent 6 }}
      containers:
        - name: lead
          {{- include "quorate.container" (list . "node") | nindent 10 }}
          args: [lead, {{ include "quorate.name" . }}-0, "--peers={{ include "quorate.peers" . }}", --tls=/tls/gateway, --secret-file=/secret/secret]
          resources: {{ toJson .Values.gateways.resources }}
          volumeMounts:
            {{- include "quorate.mounts" . | nindent 12 }}
      volumes:
        {{- include "quorate.volumes" . | nindent 8 }}
{{- end }}
