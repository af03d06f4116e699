{{- /* Rejects an upgrade that Kubernetes would apply only in part, or that deletes the pod of a member. */}}
{{- $name := include "quorate.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $installed := include "quorate.installed" . | fromJson }}
{{- $hasQuorum := has true (values $installed.pods) }}
{{- $isRecovering := include "quorate.isRecovering" . }}
{{- $before := get $installed.state "nodes.replicas" | default (len $installed.pods) | int }}
{{- if and (gt $before (int .Values.nodes.replicas)) (not $hasQuorum) (not $isRecovering) }}
{{- fail "nodes.replicas: no node is ready, so the chart cannot check the membership. Restore the quorum before you shrink the cluster." }}
{{- end }}
{{- range $pod, $isReady := $installed.pods }}
{{- if and $isReady (ge (trimPrefix (print $name "-") $pod | int) (int $.Values.nodes.replicas)) }}
{{- fail (printf "nodes.replicas: the pod %s is still a member. Run `quorate members remove %s`, wait until the pod is not ready, and repeat this command." $pod $pod) }}
{{- end }}
{{- end }}
{{- $wanted := include "quorate.fixedValues" . | fromJson }}
{{- range $part, $workload := dict "nodes" $name "gateways" (include "quorate.gateways" .) }}
{{- range dig "spec" "volumeClaimTemplates" list (lookup "apps/v1" "StatefulSet" $namespace $workload) }}
{{- $key := print $part ".storage" }}
{{- $size := .spec.resources.requests.storage }}
{{- $class := .spec.storageClassName | default "" }}
{{- /* The API server writes 1024Mi as 1Gi. The recorded value has the user's spelling. */}}
{{- $isSameSize := has (get $wanted $key) (list $size (get $installed.state $key)) }}
{{- if or (not $isSameSize) (ne $class (get $wanted (print $key "Class"))) }}
{{- $how := printf "Enlarge the volumes, then run `kubectl -n %s delete statefulset %s --cascade=orphan`, and repeat this command. See docs/operations/kubernetes.md." $namespace $workload }}
{{- fail (printf "%s and %sClass are %s and %q, and a StatefulSet cannot change them. %s" $key $key $size $class $how) }}
{{- end }}
{{- end }}
{{- end }}
# What later upgrades and the pre-rollback hook need to know about this revision.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-state
  labels: {{ include "quorate.labels" (list . "state") }}
data:
  {{- toYaml $wanted | nindent 2 }}
  nodes.replicas: {{ int .Values.nodes.replicas | quote }}
  podChecksum: {{ include "quorate.nodeChecksum" . | quote }}
