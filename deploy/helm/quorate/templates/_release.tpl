{{/*
What the chart reads from the installed release. `lookup` finds nothing under `helm template`, and a rollback renders no template.
*/}}

{{/* JSON: `isConnected` is false under `helm template`. `pods` maps each node pod to its readiness. `state` is the data of state.yaml. */}}
{{- define "quorate.installed" -}}
{{- if not (hasKey . "installed") }}
{{- $found := lookup "v1" "Pod" .Release.Namespace "" }}
{{- $own := include "quorate.labels" (list . "node") | fromYaml }}
{{- $pods := dict }}
{{- range $pod := $found.items }}
{{- $labels := $pod.metadata.labels | default dict }}
{{- if deepEqual $own (pick $labels "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component") }}
{{- $isReady := false }}
{{- range $pod.status.conditions }}{{ if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = true }}{{ end }}{{ end }}
{{- $_ := set $pods $pod.metadata.name $isReady }}
{{- end }}
{{- end }}
{{- $state := (lookup "v1" "ConfigMap" .Release.Namespace (print (include "quorate.name" .) "-state")).data | default dict }}
{{- $_ := set . "installed" (dict "isConnected" (not (empty $found)) "pods" $pods "state" $state) }}
{{- end }}
{{- toJson .installed }}
{{- end }}

{{/* JSON: the phase of each node's claim by pod, including the claims that remain from a larger cluster. */}}
{{- define "quorate.claims" -}}
{{- $claims := dict }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- if regexMatch (printf "^data-%s-[0-9]+$" (include "quorate.name" $)) .metadata.name }}
{{- $_ := set $claims (trimPrefix "data-" .metadata.name) (empty .metadata.deletionTimestamp | ternary .status.phase "Terminating") }}
{{- end }}
{{- end }}
{{- toJson $claims }}
{{- end }}

{{/* JSON: the values that a rollback must not change. */}}
{{- define "quorate.fixedValues" -}}
{{- $values := dict "nodes.storage" .Values.nodes.storage "nodes.storageClass" (.Values.nodes.storageClass | default "") }}
{{- range $key, $value := include "quorate.gatewayVolume" . | fromJson }}{{ $_ := set $values (print "gateways." $key) $value }}{{ end }}
{{- set $values "existingSecret" (include "quorate.secret" .) | toJson }}
{{- end }}

{{/* Not empty if this upgrade restarts the nodes. */}}
{{- define "quorate.restartsNodes" -}}
{{- $live := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "quorate.name" .) }}
{{- $isChanged := ne (dig "metadata" "annotations" "quorate/pod-checksum" "" $live) (include "quorate.nodeChecksum" .) }}
{{- if and $isChanged (ne (.Values.nodes.updateStrategy | default "") "OnDelete") }}true{{ end }}
{{- end }}

{{/* Fails unless all pods of nodes and gateways run the current template. Takes the root and the value that needs this. */}}
{{- define "quorate.requireRollout" -}}
{{- $root := first . }}
{{- range $workload := list (include "quorate.name" $root) (include "quorate.gateways" $root) }}
{{- $live := lookup "apps/v1" "StatefulSet" $root.Release.Namespace $workload }}
{{- if not $live }}{{ fail (printf "%s: the StatefulSet %s does not exist. First upgrade without %s" (last $) $workload (last $)) }}{{ end }}
{{- $wanted := dig "spec" "replicas" -1 $live | int }}
{{- $isDone := eq (dig "status" "observedGeneration" 0 $live | int) (dig "metadata" "generation" -1 $live | int) }}
{{- range list "replicas" "updatedReplicas" "readyReplicas" }}
{{- $isDone = and $isDone (eq (dig "status" . 0 $live | int) $wanted) }}
{{- end }}
{{- if not $isDone }}
{{- fail (printf "%s: the previous rollout has not finished. Wait for it: kubectl -n %s rollout status statefulset/%s" (last $) $root.Release.Namespace $workload) }}
{{- end }}
{{- end }}
{{- end }}
