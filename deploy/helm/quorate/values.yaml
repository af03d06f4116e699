image:
  # Where you have pushed quorate/node, quorate/gateway and quorate/cli. Empty: they are on the machines already, and are never pulled.
  registry: ""
  # The path of the three images in the registry.
  repository: quorate
  # Empty: the chart's appVersion.
  tag: ""
  # Replaces <repository>/node, <repository>/gateway or <repository>/cli, and pins its digest (sha256:...). A digest overrides the tag.
  node: { repository: "", digest: "" }
  gateway: { repository: "", digest: "" }
  cli: { repository: "", digest: "" }
  pullSecrets: []

# A secret with `secret`, an ECDSA authority (`ca.crt`, `ca.key`), and the certificate that callers see (`tls.crt`, `tls.key`). Empty: the chart makes one, once.
existingSecret: ""
# The current step of a CA rotation: trust, then sign, then retire. See docs/operations/kubernetes.md.
rotateCa: ""
clusterDomain: cluster.local

# For all pods. `nodes`, `gateways` and `backup` accept the same three values. Hooks use those of the gateways, and recovery jobs those of the nodes.
podLabels: {}
# The defaults satisfy the `restricted` Pod Security level, with user and group 1654. A field here replaces its default, and null removes it.
podSecurityContext: {}
securityContext: {}

nodes:
  replicas: 3
  # required: never two in one place. preferred: also where there are too few places, as on a laptop.
  antiAffinity: required
  topologyKey: kubernetes.io/hostname
  # Before an upgrade or a rollback, leadership moves to the pod that is restarted last.
  leaderLast: true
  # OnDelete: an upgrade restarts no node. You delete one pod at a time.
  updateStrategy: RollingUpdate
  # To change the size or the class of existing volumes, see docs/operations/kubernetes.md.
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
  # null leaves the number to an autoscaler or to `kubectl scale`.
  replicas: 2
  serviceType: ClusterIP
  serviceAnnotations: {}
  # The console's address for users, such as https://console.example.org or https://example.org/quorate. Notifications link to it.
  publicUrl: ""
  # More addresses by which they are reached from outside. Without publicUrl, notifications link to the first.
  origins: []
  # Settings of docs/reference/settings.md, such as "Environment:Name": production.
  settings: {}
  # A secret with more of them, such as ConnectionStrings__Archive, or Systems__jobs=redis://redis:6379?dormant=1d.
  settingsSecret: ""
  # The volume of each gateway, for its audit log and history. It must exceed Audit:MaxBytes plus Archive:MaxBytes plus Archive:BufferBytes.
  storage: 5Gi
  # Empty: the class that the nodes had when these volumes were created.
  storageClass: ""
  # A gateway holds a copy of the state: give it as much memory as a node.
  resources:
    requests: { cpu: 250m, memory: 1Gi }
    limits: { memory: 1Gi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  # Annotations of the StatefulSet, and of its pods.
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
  # The controller must use HTTPS to the service. The chart sets this up for ingress-nginx.
  annotations: {}

# Routes gateways.publicUrl to the gateways with the Gateway API, version 1.4 or later: an HTTPRoute and a BackendTLSPolicy.
httpRoute:
  enabled: false
  # The Gateways that serve the route, such as [{ name: public, namespace: ingress }].
  parentRefs: []
  annotations: {}
  # A ConfigMap whose key `ca.crt` verifies the gateways' certificate. Required with existingSecret. Empty: the chart creates one.
  caConfigMap: ""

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

# Creates a new cluster while the nodes are stopped. Set `id` and one of `backup` and `survivor`. See docs/operations/kubernetes.md.
recovery:
  # A new name for each recovery, such as the date. Later upgrades with the same id do not repeat the recovery.
  id: ""
  # Restores this file from backup.s3 or backup.claim. `latest` is the newest backup there.
  backup: ""
  # Continues from the data of this pod after a majority of the volumes was lost.
  survivor: ""
  # Recorded in acts.jsonl on the volume.
  reason: ""

# Scrapes each gateway pod. It needs the Prometheus Operator.
podMonitor:
  enabled: false
  # A secret whose key `token` is a token with the role `metrics`.
  tokenSecret: ""
  interval: 30s
  # The labels by which your Prometheus selects monitors.
  labels: {}

# Holds the log format at this version, so that a rollback stays possible. With 0, it is raised automatically. See docs/operations/upgrade.md.
format: 0
