# Helm values for a highly available console for your Redis and Kafka. See docs/operations/console-recipe.md.
image:
  registry: registry.example.org

gateways:
  publicUrl: https://console.example.org
  settings:
    "Environment:Name": production
    # The addresses of your ingress controller's pods. The audit log and the rate limits then see each caller's own address.
    "Gateway:BehindProxy": true
    "Gateway:Proxies": 10.0.0.0/8
  # Has ConnectionStrings__Archive, so that both gateways share one history.
  settingsSecret: quorate-settings
  # The CA of your Redis and Kafka. Remove both lists if they have public certificates.
  extraVolumes:
    - { name: trust, secret: { secretName: quorate-trust } }
  extraVolumeMounts:
    - { name: trust, mountPath: /trust, readOnly: true }

# For an existing ingress-nginx. With any other controller, add gateway-api.yaml.
ingress:
  enabled: true
  className: nginx
  tlsSecret: console-tls
