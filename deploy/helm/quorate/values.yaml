image:
  # Where you have pushed quorate/node, quorate/gateway and quorate/cli. Empty: they are on the machines already, and are never pulled.
  registry: ""
  # Empty: the chart's appVersion.
  tag: ""
  pullSecrets: []

# A secret with `secret`, an ECDSA authority (`ca.crt`, `ca.key`), and the certificate that callers see (`tls.crt`, `tls.key`). Empty: the chart makes one, once.
existingSecret: ""
clusterDomain: cluster.local

nodes:
  replicas: 3
  # required: never two in one place. preferred: also where there are too few places, as on a laptop.
  antiAffinity: required
  topologyKey: kubernetes.io/hostname
  # Before an upgrade or a rollback, leadership moves to the pod that is restarted last.
  leaderLast: true
  storage: 10Gi
  storageClass: ""
  # More options of quorate-node.
  args: []
  # The quota of the replicated state follows from the limit.
  resources:
    requests: { cpu: 250m, memory: 1Gi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  # Annotations of the StatefulSet, and of its pods.
  annotations: {}
  podAnnotations: {}
  # More volumes of the pods, and their mounts in the node's container.
  extraVolumes: []
  extraVolumeMounts: []

gateways:
  replicas: 2
  serviceType: ClusterIP
  serviceAnnotations: {}
  # The console's address for users, such as https://console.example.org or https://example.org/quorate. Notifications link to it.
  publicUrl: ""
  # More addresses by which they are reached from outside. Without publicUrl, notifications link to the first.
  origins: []
  # Settings of docs/reference/settings.md, such as "Environment:Name": production.
  settings: {}
  # A secret with more of them, such as ConnectionStrings__Archive.
  settingsSecret: ""
  # A gateway holds a copy of the state: give it as much memory as a node.
  resources:
    requests: { cpu: 250m, memory: 1Gi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  # Annotations of the Deployment, and of its pods.
  annotations: {}
  podAnnotations: {}
  # More volumes and their mounts, such as the files for ca=, cert= and key= in a connection string.
  extraVolumes: []
  extraVolumeMounts: []

# The service account of nodes and gateways. Its token is not mounted. By default, they use the namespace's default account.
serviceAccount:
  create: false
  # The account to create or to use. With `create`, the default is the name of the release.
  name: ""
  annotations: {}

# Routes gateways.publicUrl to the gateways.
ingress:
  enabled: false
  className: ""
  # A secret with the certificate for the public host. Empty: the controller's default certificate.
  tlsSecret: ""
  # The controller must use HTTPS to the service, and keep a browser with one gateway. The chart sets this up for ingress-nginx.
  annotations: {}

backup:
  enabled: false
  # The backup_old alert fires after 24 hours, so a daily schedule would have no margin.
  schedule: "17 3,15 * * *"
  keep: 28
  # One of the two: s3://bucket/prefix, or the name of a PersistentVolumeClaim.
  s3: ""
  claim: ""
  # A secret with the environment of `quorate backup`: QUORATE_TOKEN, and what the storage asks for.
  secret: ""
  # An existing service account for the job, such as one that is bound to an IAM role. Default: that of the gateways.
  serviceAccount: ""
  resources: {}
  podAnnotations: {}
  # More volumes and their mounts, such as the CA of the storage. Name its folder in SSL_CERT_DIR, in the secret above.
  extraVolumes: []
  extraVolumeMounts: []

# Scrapes each gateway pod. It needs the Prometheus Operator.
podMonitor:
  enabled: false
  # A secret whose key `token` is a token with the role `metrics`.
  tokenSecret: ""
  interval: 30s
  # The labels by which your Prometheus selects monitors.
  labels: {}

# Finishes an upgrade: the format of the log that nodes may go on to. With 0, a downgrade remains possible. See docs/operations/upgrade.md.
format: 0
