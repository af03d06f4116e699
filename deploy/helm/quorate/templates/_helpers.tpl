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

{{/* What all pods have. Takes the root and the values that say where it may run. */}}
{{- define "quorate.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: { runAsNonRoot: true, runAsUser: 1654, runAsGroup: 1654, fsGroup: 1654, fsGroupChangePolicy: OnRootMismatch, seccompProfile: { type: RuntimeDefault } }
imagePullSecrets: [{{ range (first .).Values.image.pullSecrets }}{ name: {{ quote . }} }, {{ end }}]
nodeSelector: {{ toJson (last .).nodeSelector }}
tolerations: {{ toJson (last .).tolerations }}
{{- with (last .).priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* What all containers have. Takes the root and the image. */}}
{{- define "quorate.container" -}}
{{- $image := (first .).Values.image -}}
image: "{{ with $image.registry }}{{ trimSuffix "/" . }}/{{ end }}quorate/{{ last . }}:{{ $image.tag | default (first .).Chart.AppVersion }}"
imagePullPolicy: {{ empty $image.registry | ternary "Never" "IfNotPresent" }}
securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{/* Each pod gets a certificate of its own as it starts. Only this container sees the authority's key. Takes the root and whom it is for. */}}
{{- define "quorate.certificate" -}}
initContainers:
  - name: certificate
    {{- include "quorate.container" (list (first .) "node") | nindent 4 }}
    args: [certs, --out, /tls, --days, "3650", {{ last . }}]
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
