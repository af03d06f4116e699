{{- /*
Creates a new cluster on the volumes of stopped nodes. The first job prepares one node. Only if it succeeds, a job for each volume moves the
old data aside. No job deletes a node's data, and a rollback runs none of them.
*/}}
{{- define "quorate.recovery" -}}
{{- $recovery := .Values.recovery | default dict }}
{{- $id := $recovery.id | default "" | toJson | trimAll "\"" }}
{{- if and $recovery.backup $recovery.survivor }}{{ fail "set only one of recovery.backup and recovery.survivor" }}{{ end }}
{{- if ne (empty $id) (empty (or $recovery.backup $recovery.survivor)) }}
{{- fail "set recovery.id together with recovery.backup or recovery.survivor, or clear all three" }}
{{- end }}
{{- with $id }}{{ . }} {{ or $recovery.backup $recovery.survivor }}{{ end }}
{{- end }}

{{/* A hook creates this ConfigMap for each recovery. It is not part of a revision, so no rollback or failed upgrade resets it. */}}
{{- define "quorate.recoveryRecord" -}}
{{ include "quorate.name" . }}-recovery-{{ include "quorate.recovery" . | splitList " " | first | sha256sum | trunc 8 }}
{{- end }}

{{/* Not empty if this command runs the recovery. An installation without volumes has nothing to lose, and always runs it. */}}
{{- define "quorate.isRecovering" -}}
{{- with $wanted := include "quorate.recovery" . }}
{{- $done := dig "data" "recovery" "" (lookup "v1" "ConfigMap" $.Release.Namespace (include "quorate.recoveryRecord" $)) }}
{{- if or (not $done) (and $.Release.IsInstall (not (include "quorate.claims" $ | fromJson))) }}true
{{- else if ne $done $wanted }}{{ fail (printf "recovery.id was already used for the recovery %q. Choose a new id." $done) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the root, the hook's weight, and the recovery that is about to change the volumes. An empty recovery ends that state. */}}
{{- define "quorate.recoveryMarker" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.name" (first .) }}-recovering
  labels: {{ include "quorate.labels" (list (first .) "recovery") }}
  annotations: { helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-weight: {{ index . 1 | quote }} }
data:
  unfinished-recovery: {{ last . | quote }}
{{- end }}

{{- define "quorate.recoveryJob" -}}
{{- $root := .root }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "quorate.name" $root }}-{{ .name }}
  labels: {{ include "quorate.labels" (list $root "recovery") }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: {{ quote .weight }}
    {{- /* A finished pod still blocks the deletion of its claim. Helm before 3.18 prints no log, so its failed job must remain for a while. */}}
    {{- $printsLogs := semverCompare ">=3.18.0-0" $root.Capabilities.HelmVersion.Version }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded{{ if $printsLogs }},hook-failed{{ end }}
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 300
  template:
    metadata:
      labels: {{ include "quorate.podLabels" (list $root "recovery" $root.Values.nodes) }}
      {{- with .backup.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "quorate.pod" (list $root $root.Values.nodes) | nindent 6 }}
      {{- with .account | default (include "quorate.hookAccount" $root) }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      restartPolicy: Never
      containers:
        - name: recover
          {{- include "quorate.container" (list $root .image $root.Values.nodes) | nindent 10 }}
          {{- toYaml .run | nindent 10 }}
          workingDir: /data
          env: [{ name: HOME, value: /tmp }]
          {{- with .backup.secret }}
          envFrom: [{ secretRef: { name: {{ quote . }} } }]
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{ toJson $root.Values.nodes.resources }}
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: data, mountPath: /data }
            {{- if .backup.claim }}
            - { name: backups, mountPath: /backups, readOnly: true }
            {{- end }}
            {{- range .backup.extraVolumeMounts }}
            {{- if ne .name "trust" }}
            - {{ toJson . }}
            {{- end }}
            {{- end }}
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: data, persistentVolumeClaim: { claimName: data-{{ .pod }} } }
        {{- with .backup.claim }}
        - { name: backups, persistentVolumeClaim: { claimName: {{ quote . }} } }
        {{- end }}
        {{- range .backup.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
{{- end }}

{{- $wanted := include "quorate.recovery" . }}
{{- $installed := include "quorate.installed" . | fromJson }}
{{- if include "quorate.isRecovering" . }}
{{- $name := include "quorate.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $recovery := .Values.recovery }}
{{- $id := splitList " " $wanted | first }}
{{- if not $installed.isConnected }}{{ fail "recovery needs `helm install` or `helm upgrade`, because the chart must check that the nodes are stopped" }}{{ end }}
{{- if or $installed.pods (lookup "apps/v1" "StatefulSet" $namespace $name) }}
{{- $stop := printf "kubectl -n %s delete statefulset %s --cascade=foreground" $namespace $name }}
{{- fail (printf "recovery: the nodes are running. To replace this cluster, stop them first: %s. To keep it, clear the values under recovery." $stop) }}
{{- end }}

{{- $claims := include "quorate.claims" . | fromJson }}
{{- range $pod, $phase := $claims }}
{{- if eq $phase "Terminating" }}{{ fail (printf "recovery: the claim data-%s is being deleted. Delete the pods and jobs that use it." $pod) }}{{ end }}
{{- end }}
{{- if and .Release.IsInstall $claims }}
{{- fail "recovery: volumes of an earlier installation exist. Delete their claims, or install without the values under recovery and recover afterwards." }}
{{- end }}

{{- $first := $recovery.survivor | default (print $name "-0") }}
{{- $reason := print "--reason=" ($recovery.reason | default (print "Helm recovery " $id) | replace "$" "$$") }}
{{- /* Each attempt has its own directories, so that a repeated one overwrites nothing. */}}
{{- $attempt := printf "%s-%s" $id (dateInZone "20060102T150405Z" now "UTC") }}
{{- $job := dict "root" . "name" "recover" "weight" 1 "pod" $first "backup" dict }}
{{- if $recovery.survivor }}
{{- if or (ne (get $claims $first) "Bound") (ge (trimPrefix (print $name "-") $first | int) (int .Values.nodes.replicas)) }}
{{- fail (printf "recovery.survivor must be one of the %d node pods and have a volume, but is %q. Volumes exist for: %s" (int .Values.nodes.replicas) $first (keys $claims | sortAlpha | join ", ")) }}
{{- end }}
{{- /* A StatefulSet recreates a lost claim, so the volume can be empty. */}}
{{- $verify := list "verify" "--data=/data/node" "--survivor" }}
{{- include "quorate.recoveryJob" (merge (dict "name" "verify" "weight" -1 "image" "node" "run" (dict "args" $verify)) $job) }}
{{- include "quorate.recoveryMarker" (list . 0 $wanted) }}
{{- include "quorate.recoveryJob" (merge (dict "image" "node" "run" (dict "args" (list "refound" "--data=/data/node" $reason))) $job) }}
{{- else }}
{{- $backup := .Values.backup }}
{{- if eq (empty $backup.s3) (empty $backup.claim) }}{{ fail "recovery.backup needs one of backup.s3 and backup.claim" }}{{ end }}
{{- $place := $backup.s3 | default "/backups/quorate" | trimSuffix "/" }}
{{- if ne $recovery.backup "latest" }}{{ $place = print $place "/" $recovery.backup }}{{ end }}
{{- $run := dict "args" (list "restore" $place (print "--data=/data/restored-" $attempt) "--offline" $reason) }}
{{- $account := $backup.serviceAccount }}
{{- if and (not $account) (lookup "v1" "ServiceAccount" $namespace (include "quorate.serviceAccount" . | default "default")) }}
{{- $account = include "quorate.serviceAccount" . }}
{{- end }}
{{- include "quorate.recoveryJob" (merge (dict "image" "cli" "run" $run "backup" $backup "account" $account) $job) }}
{{- include "quorate.recoveryMarker" (list . 2 $wanted) }}
{{- if not (hasKey $claims $first) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $first }}
  labels: {{ include "quorate.labels" (list . "node") }}
  annotations: { helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-weight: "-1" }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ .Values.nodes.storage }} } }
  {{- with .Values.nodes.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
{{- end }}
{{- $_ := set $claims $first "Bound" }}
{{- end }}

{{- /* An unbound claim has no data. */}}
{{- range $pod, $phase := $claims }}
{{- if and (eq $phase "Bound") (ne $pod ($recovery.survivor | default "")) }}
{{- $script := printf "if [ -e node ]; then mv -v node before-%s; fi" $attempt }}
{{- if eq $pod $first }}{{ $script = printf "%s; mv -v restored-%s node" $script $attempt }}{{ end }}
{{- $run := dict "command" (list "sh" "-ec" $script) }}
{{- include "quorate.recoveryJob" (merge (dict "name" (print "set-aside" (trimPrefix $name $pod)) "weight" 3 "pod" $pod "image" "node" "run" $run) $job) }}
{{- end }}
{{- end }}
{{- include "quorate.recoveryMarker" (list . 4 "") }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.recoveryRecord" . }}
  labels: {{ include "quorate.labels" (list . "recovery") }}
  annotations: { helm.sh/hook: "pre-install,pre-upgrade", helm.sh/hook-weight: "5" }
data:
  recovery: {{ quote $wanted }}
{{- else }}
{{- $marker := print (include "quorate.name" .) "-recovering" }}
{{- with dig "data" "unfinished-recovery" "" (lookup "v1" "ConfigMap" .Release.Namespace $marker) }}
{{- if include "quorate.claims" $ | fromJson }}
{{- $override := printf "If you have repaired the volumes yourself: kubectl -n %s delete configmap %s" $.Release.Namespace $marker }}
{{- fail (printf "recovery: %q was interrupted, so the volumes can belong to two clusters. Repeat the recovery with its values. %s" . $override) }}
{{- end }}
{{- include "quorate.recoveryMarker" (list $ 0 "") }}
{{- end }}
{{- end }}
