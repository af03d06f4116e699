{{- if not .Values.existingSecret }}
{{- $name := include "quorate.name" . }}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
{{- $authority := genCAWithKey (print "Quorate " (randAlphaNum 8)) 3650 (genPrivateKey "ecdsa") }}
{{- if $kept }}{{ $authority = buildCustomCert (get $kept "ca.crt") (get $kept "ca.key") }}{{ end }}
{{- $hosts := list "localhost" }}
{{- range splitList "," (include "quorate.origins" .) }}{{ $hosts = append $hosts (urlParse .).hostname }}{{ end }}
{{- $served := genSignedCertWithKey $name (list "127.0.0.1") $hosts 825 $authority (genPrivateKey "ecdsa") }}
# Secret and authority stay, as the nodes' volumes do. The certificate is renewed with each upgrade.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{ include "quorate.labels" (list . "secret") }}
  annotations: { helm.sh/resource-policy: keep }
data:
  secret: {{ $kept.secret | default (randAlphaNum 48 | b64enc) }}
  ca.crt: {{ b64enc $authority.Cert }}
  ca.key: {{ b64enc $authority.Key }}
  tls.crt: {{ b64enc $served.Cert }}
  tls.key: {{ b64enc $served.Key }}
{{- end }}
