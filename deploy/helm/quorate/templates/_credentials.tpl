{{/*
JSON: the `data` of the chart's secret, and the `step` that its CA rotation has reached. Empty with existingSecret.
The result is random, so it is computed once for all templates. Each pod signs with ca.key and trusts every certificate in ca.crt:

  step     ca.key   ca.crt     next.key
  trust    old      old, new   new
  sign     new      new, old
  retire   new      new
*/}}
{{- define "quorate.credentials" -}}
{{- if .Values.existingSecret }}
{{- if .Values.rotateCa }}{{ fail "rotateCa does not change an existingSecret. See docs/security/tls.md." }}{{ end }}
{{- $_ := set . "credentials" dict }}
{{- else if not (hasKey . "credentials") }}
{{- $name := include "quorate.name" . }}
{{- $live := lookup "v1" "Secret" .Release.Namespace $name }}
{{- $data := pick ($live.data | default dict) "secret" "ca.crt" "ca.key" "next.key" }}
{{- $step := dig "metadata" "annotations" "quorate/ca-rotation" "" $live }}
{{- $fresh := genCAWithKey (print "Quorate " (randAlphaNum 8)) 3650 (genPrivateKey "ecdsa") }}
{{- $wanted := .Values.rotateCa | default $step }}
{{- if not $data }}
{{- /* The values of a finished rotation can be installed elsewhere. */}}
{{- if has $wanted (list "trust" "sign") }}{{ fail "rotateCa needs an installed release and `helm upgrade`. Remove the value." }}{{ end }}
{{- $data = dict "secret" (randAlphaNum 48 | b64enc) "ca.crt" (b64enc $fresh.Cert) "ca.key" (b64enc $fresh.Key) }}
{{- else if ne $wanted $step }}
{{- include "quorate.checkRotation" (list . $step $wanted) }}
{{- $trusted := regexFindAll "(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----" (get $data "ca.crt" | b64dec) -1 }}
{{- if eq $wanted "trust" }}
{{- $trusted = append $trusted (trim $fresh.Cert) }}
{{- $_ := set $data "next.key" (b64enc $fresh.Key) }}
{{- else if eq $wanted "sign" }}
{{- $trusted = prepend (initial $trusted) (last $trusted) }}
{{- $_ := set $data "ca.key" (get $data "next.key") }}
{{- $_ := unset $data "next.key" }}
{{- else }}
{{- $trusted = list (first $trusted) }}
{{- end }}
{{- $_ := set $data "ca.crt" (print (join "\n" $trusted) "\n" | b64enc) }}
{{- end }}
{{- $hosts := list "localhost" }}
{{- range splitList "," (include "quorate.origins" .) }}{{ $hosts = append $hosts (urlParse .).hostname }}{{ end }}
{{- $authority := buildCustomCert (get $data "ca.crt") (get $data "ca.key") }}
{{- $served := genSignedCertWithKey $name (list "127.0.0.1") $hosts 825 $authority (genPrivateKey "ecdsa") }}
{{- $data = merge $data (dict "tls.crt" (b64enc $served.Cert) "tls.key" (b64enc $served.Key)) }}
{{- $_ := set . "credentials" (dict "data" $data "step" $wanted) }}
{{- end }}
{{- toJson .credentials }}
{{- end }}

{{/* Takes the root, the step that was reached, and the wanted step. A skipped or unfinished step would split the cluster. */}}
{{- define "quorate.checkRotation" -}}
{{- $root := first . }}
{{- $next := get (dict "" "trust" "trust" "sign" "sign" "retire" "retire" "trust") (index . 1) }}
{{- if ne $next (last .) }}{{ fail (printf "rotateCa: the next step is %s, not %s" $next (last .)) }}{{ end }}
{{- include "quorate.requireRollout" (list $root "rotateCa") }}
{{- end }}

{{/* Takes the root and the values of a component. Pods read the CA at startup, so each step of a rotation restarts them. */}}
{{- define "quorate.podAnnotations" -}}
{{- $annotations := (last .).podAnnotations | default dict | deepCopy }}
{{- $credentials := include "quorate.credentials" (first .) | fromJson }}
{{- if $credentials.step }}{{ $_ := set $annotations "quorate/ca-checksum" (get $credentials.data "ca.crt" | sha256sum) }}{{ end }}
{{- with $annotations }}annotations: {{ toJson . }}{{ end }}
{{- end }}
