{{- /*
Hooks that stop an unsafe upgrade or rollback before Helm changes anything. A rollback runs the hook that was rendered with its target.
Pod 0 is restarted last. With the leader there, leadership does not pass from one stopping pod to the next.
*/}}
{{- $name := include "quorate.name" . }}
{{- $nodes := .Values.nodes }}
{{- $installed := include "quorate.installed" . | fromJson }}
{{- $isSingle := eq (int $nodes.replicas) 1 }}
{{- $hooks := dict }}
{{- /* Render-only tools also run the hook at the first installation. They turn it off with leaderLast. */}}
{{- if or $nodes.leaderLast $installed.isConnected }}
{{- $_ := set $hooks "pre-rollback" "pre-rollback" }}
{{- /* Without a ready node there is no quorum to protect, and the upgrade may be the repair. */}}
{{- if or (not $installed.isConnected) (has true (values $installed.pods)) }}{{ $_ := set $hooks "pre-upgrade" "leader-last" }}{{ end }}
{{- end }}
{{- range $hook, $suffix := $hooks }}
{{- $isRollback := eq $hook "pre-rollback" }}
{{- $restarts := $isRollback | ternary (ne ($nodes.updateStrategy | default "") "OnDelete") (include "quorate.restartsNodes" $) }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-{{ $suffix }}
  labels: {{ include "quorate.labels" (list $ "leader-last") }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels: {{ include "quorate.podLabels" (list $ "leader-last" $.Values.gateways) }}
    spec:
      {{- include "quorate.pod" (list $ $.Values.gateways) | nindent 6 }}
      {{- with include "quorate.hookAccount" $ }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      restartPolicy: Never
      {{- include "quorate.certificate" (list $ "--gateways=gateway" $.Values.gateways) | nindent 6 }}
      containers:
        - name: lead
          {{- include "quorate.container" (list $ "node" $.Values.gateways) | nindent 10 }}
          args:
            - preflight
            - --id=$(POD)
            {{- include "quorate.nodeOptions" $ | nindent 12 }}
            {{- if not $restarts }}
            - --no-restart
            {{- else if $nodes.leaderLast }}
            - --lead
            {{- end }}
            {{- if $isRollback }}
            - "--advice=Helm now blocks upgrades of this release. Unblock them: kubectl -n {{ $.Release.Namespace }} delete secret -l owner=helm,name={{ $.Release.Name }},status=pending-rollback"
            - --same-pods=/current/podChecksum={{ include "quorate.nodeChecksum" $ | sha256sum }}
            {{- $fixed := set (include "quorate.fixedValues" $ | fromJson) "unfinished-recovery" "" }}
            {{- if $isSingle }}
            {{- /* A single node may be down because of the upgrade that is being rolled back. */}}
            {{- $_ := set $fixed "nodes.replicas" "1" }}
            - --offline
            {{- end }}
            {{- with (include "quorate.credentials" $ | fromJson).data }}
            {{- $fixed = merge $fixed (dict "ca.crt" (get . "ca.crt" | b64dec) "secret" (b64dec .secret)) }}
            {{- end }}
            {{- range $file, $content := $fixed }}
            - --unchanged=/current/{{ $file }}={{ sha256sum $content }}
            {{- end }}
            {{- end }}
            - --tls=/tls/gateway
          env: [{ name: POD, value: {{ $name }}-0 }]
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson $.Values.gateways.resources }}
          volumeMounts:
            {{- include "quorate.mounts" $ | nindent 12 }}
            - { name: current, mountPath: /current }
      volumes:
        {{- include "quorate.volumes" $ | nindent 8 }}
        - name: current
          projected:
            sources:
              - configMap: { name: {{ $name }}-state, optional: true }
              - configMap: { name: {{ $name }}-recovering, optional: true }
              - secret: { name: {{ include "quorate.secret" $ }}, items: [{ key: ca.crt, path: ca.crt }, { key: secret, path: secret }] }
{{- end }}
