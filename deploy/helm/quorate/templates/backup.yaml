{{- $backup := .Values.backup }}
{{- if $backup.enabled }}
{{- if eq (empty $backup.s3) (empty $backup.claim) }}{{ fail "set one of backup.s3 and backup.claim" }}{{ end }}
{{- include "quorate.checkVolumes" (list . "backup") }}
{{- $labels := include "quorate.labels" (list . "backup") }}
{{- $pod := merge (pick .Values.gateways "nodeSelector" "tolerations" "priorityClassName") $backup -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "quorate.name" . }}-backup
  labels: {{ $labels }}
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # One that hangs must not keep all later ones from starting.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          labels: {{ include "quorate.podLabels" (list . "backup" $backup) }}
          {{- with $backup.podAnnotations }}
          annotations: {{ toJson . }}
          {{- end }}
        spec:
          {{- include "quorate.pod" (list . $pod) | nindent 10 }}
          {{- with $backup.serviceAccount | default (include "quorate.serviceAccount" .) }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "quorate.container" (list . "cli" $backup) | nindent 14 }}
              args: [backup, {{ $backup.s3 | default "/backups/quorate" | quote }}, --keep, {{ int $backup.keep | quote }}]
              env:
                - { name: QUORATE_URL, value: "https://{{ include "quorate.name" . }}.{{ .Release.Namespace }}.svc" }
                - { name: SSL_CERT_FILE, value: /trust/ca.crt }
                - { name: HOME, value: /tmp }
              envFrom: [{ secretRef: { name: {{ required "backup.secret must name a secret with QUORATE_TOKEN" $backup.secret | quote }} } }]
              resources: {{ toJson $backup.resources }}
              volumeMounts:
                - { name: tmp, mountPath: /tmp }
                - { name: trust, mountPath: /trust }
                {{- if $backup.claim }}
                - { name: backups, mountPath: /backups }
                {{- end }}
                {{- range $backup.extraVolumeMounts }}
                - {{ toJson . }}
                {{- end }}
          volumes:
            - { name: tmp, emptyDir: {} }
            - { name: trust, secret: { secretName: {{ include "quorate.secret" . }}, items: [{ key: ca.crt, path: ca.crt }] } }
            {{- range $backup.extraVolumes }}
            - {{ toJson . }}
            {{- end }}
            {{- with $backup.claim }}
            - { name: backups, persistentVolumeClaim: { claimName: {{ quote . }} } }
            {{- end }}
{{- end }}
