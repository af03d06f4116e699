{{- with include "quorate.credentials" . | fromJson }}
# The secret and the CA remain after an uninstall, as the nodes' volumes do. Each upgrade renews the certificate.
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "quorate.name" $ }}
  labels: {{ include "quorate.labels" (list $ "secret") }}
  annotations:
    helm.sh/resource-policy: keep
    {{- with .step }}
    quorate/ca-rotation: {{ . }}
    {{- end }}
data:
  {{- toYaml .data | nindent 2 }}
{{- end }}
