{{- define "quorate.name" -}}
{{ ternary .Release.Name (print .Release.Name "-quorate") (contains "quorate" .Release.Name) | replace "." "-" | trunc 45 | trimSuffix "-" }}
{{- end }}

{{- define "quorate.secret" -}}
{{ .Values.existingSecret | default (include "quorate.name" .) }}
{{- end }}

{{/* Takes the root and a component. These are selectors too, and so must not change with the version. */}}
{{- define "quorate.labels" -}}
{ app.kubernetes.io/name: quorate, app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}, app.kubernetes.io/component: {{ last . }} }
{{- end }}

{{- define "quorate.peers" -}}
{{- $name := include "quorate.name" . }}
{{- range $i := until (int .Values.nodes.replicas) }}
{{- if $i }},{{ end }}{{ $name }}-{{ $i }}={{ $name }}-{{ $i }}.{{ $name }}-nodes.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}:7000
{{- end }}
{{- end }}

{{/* Every address of the gateways: they answer to no other. Notifications link to the first by default. */}}
{{- define "quorate.origins" -}}
{{- $own := print "https://" (include "quorate.name" .) }}
{{- $full := print $own "." .Release.Namespace }}
{{- $public := list }}
{{- with .Values.gateways.publicUrl }}{{ $public = list (print "https://" (urlParse .).host | trimSuffix ":443") }}{{ end }}
{{- $inside := list $own $full (print $full ".svc") (print $full ".svc." .Values.clusterDomain) }}
{{- concat $public .Values.gateways.origins $inside | uniq | join "," }}
{{- end }}

{{/* The sub-path of the public URL, without a final slash. */}}
{{- define "quorate.pathBase" -}}
{{ (urlParse (.Values.gateways.publicUrl | default "")).path | trimSuffix "/" }}
{{- end }}

{{/* Empty for the default account. `helm upgrade --reuse-values` supplies no defaults for values that the installed chart lacked. */}}
{{- define "quorate.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict }}
{{- $account.name | default (empty $account.create | ternary "" (include "quorate.name" .)) }}
{{- end }}

{{/* Takes the root and "nodes", "gateways" or "backup". Kubernetes would reject these errors midway through a release. */}}
{{- define "quorate.checkVolumes" -}}
{{- $values := get (first .).Values (last .) }}
{{- $names := concat (list "tmp" "tls" "authority" "secret" "data") (eq (last .) "gateways" | ternary (list "https") list) }}
{{- if eq (last .) "backup" }}{{ $names = list "tmp" "trust" "backups" }}{{ end }}
{{- range $values.extraVolumes }}
{{- if has .name $names }}{{ fail (printf "%s.extraVolumes: the name %q is already in use" (last $) .name) }}{{ end }}
{{- $names = append $names .name }}
{{- end }}
{{- range $values.extraVolumeMounts }}
{{- if not (has .name $names) }}{{ fail (printf "%s.extraVolumeMounts: there is no volume %q" (last $) .name) }}{{ end }}
{{- end }}
{{- end }}

{{/* Takes the root, a component, and the values of its pods. */}}
{{- define "quorate.podLabels" -}}
{{- $own := include "quorate.labels" (list (first .) (index . 1)) | fromYaml }}
{{- $labels := dict }}
{{- range $more := list (first .).Values.podLabels (last .).podLabels }}
{{- range $key, $value := $more }}
{{- if hasKey $own $key }}{{ fail (printf "podLabels: remove %s, because the chart selects its pods by that label" $key) }}{{ end }}
{{- $_ := set $labels $key $value }}
{{- end }}
{{- end }}
{{- merge $labels $own | toJson }}
{{- end }}

{{/* Takes the defaults as YAML, and any number of maps. A later map replaces fields of an earlier one, and null removes a field. */}}
{{- define "quorate.override" -}}
{{- $result := first . | fromYaml }}
{{- range $layer := rest . }}
{{- range $key, $value := $layer }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $result $key }}{{ else }}{{ $_ := set $result $key $value }}{{ end }}
{{- end }}
{{- end }}
{{- toJson $result }}
{{- end }}

{{/* What all pods have. Takes the root and the values of the pod's component. */}}
{{- define "quorate.pod" -}}
{{- $restricted := "{ runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654, fsGroupChangePolicy: OnRootMismatch, seccompProfile: { type: RuntimeDefault } }" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ include "quorate.override" (list $restricted (first .).Values.podSecurityContext (last .).podSecurityContext) }}
imagePullSecrets: [{{ range (first .).Values.image.pullSecrets }}{ name: {{ quote . }} }, {{ end }}]
nodeSelector: {{ toJson (last .).nodeSelector }}
tolerations: {{ toJson (last .).tolerations }}
{{- with (last .).priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* What all containers have. Takes the root, the image ("node", "gateway" or "cli"), and the values of the pod's component. */}}
{{- define "quorate.container" -}}
{{- $root := first . }}
{{- $image := $root.Values.image }}
{{- $own := get $image (index . 1) | default dict }}
{{- $name := $own.repository | default (print ($image.repository | default "quorate" | trimSuffix "/") "/" (index . 1)) }}
{{- $isPulled := or $image.registry $own.repository $own.digest (ne ($image.repository | default "quorate") "quorate") }}
{{- $restricted := "{ allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }" -}}
image: "{{ with $image.registry }}{{ trimSuffix "/" . }}/{{ end }}{{ $name }}:{{ $image.tag | default $root.Chart.AppVersion }}{{ with $own.digest }}@{{ . }}{{ end }}"
imagePullPolicy: {{ empty $isPulled | ternary "Never" "IfNotPresent" }}
securityContext: {{ include "quorate.override" (list $restricted $root.Values.securityContext (last .).securityContext) }}
{{- end }}

{{/* The account of a hook. An account that the chart creates may not exist yet. */}}
{{- define "quorate.hookAccount" -}}
{{- $account := .Values.serviceAccount | default dict }}
{{- if not $account.create }}{{ $account.name | default "" }}{{ end }}
{{- end }}

{{/* The options of a node that do not depend on its pod. The hooks validate them. */}}
{{- define "quorate.nodeOptions" -}}
- --peers={{ include "quorate.peers" . }}
- --listen=0.0.0.0:7000
- --probes=0.0.0.0:7080
{{- with .Values.format }}
- --format={{ . }}
{{- end }}
{{- /* The volume itself belongs to root, and a node must own its directory. */}}
- --data=/data/node
- --secret-file=/secret/secret
{{- range .Values.nodes.args }}
- {{ quote . }}
{{- end }}
{{- end }}

{{/* Each pod issues its own certificate at startup. Only this container sees the CA's key. Takes the root, the option that names the subject, and the values of the pod's component. */}}
{{- define "quorate.certificate" -}}
initContainers:
  - name: certificate
    {{- include "quorate.container" (list (first .) "node" (last .)) | nindent 4 }}
    args: [certs, --out, /tls, --days, "3650", {{ index . 1 }}]
    env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
    resources: { requests: { cpu: 100m, memory: 128Mi }, limits: { memory: 128Mi } }
    volumeMounts:
      - { name: tmp, mountPath: /tmp }
      - { name: tls, mountPath: /tls }
      - { name: authority, mountPath: /tls/ca.crt, subPath: ca.crt }
      - { name: authority, mountPath: /tls/ca.key, subPath: ca.key }
{{- end }}

{{- define "quorate.mounts" -}}
- { name: tmp, mountPath: /tmp }
- { name: tls, mountPath: /tls, readOnly: true }
- { name: secret, mountPath: /secret }
{{- end }}

{{- define "quorate.volumes" -}}
- { name: tmp, emptyDir: {} }
- { name: tls, emptyDir: {} }
- { name: authority, secret: { secretName: {{ include "quorate.secret" . }} } }
- { name: secret, secret: { secretName: {{ include "quorate.secret" . }}, items: [{ key: secret, path: secret }] } }
{{- end }}
