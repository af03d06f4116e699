# Add this file after values.yaml to use the Gateway API instead of an Ingress.
ingress:
  enabled: false

httpRoute:
  enabled: true
  # Your Gateway API Gateway. It needs an HTTPS listener for the public host that admits routes from this namespace.
  parentRefs:
    - { name: public, namespace: ingress }
