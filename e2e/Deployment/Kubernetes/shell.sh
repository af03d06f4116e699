# shellcheck shell=bash
# Adapts the manual's commands to FakeKubelet, whose folder is $cluster. Its pods have no network and no container to enter.
: "${cluster:?}"
export KUBECONFIG=$cluster/kubeconfig KUBECACHEDIR=$cluster/cache
export HELM_CACHE_HOME=$cluster/helm HELM_CONFIG_HOME=$cluster/helm HELM_DATA_HOME=$cluster/helm
# shellcheck disable=SC2034 # Used by the scripts that source this file.
fixtures=$(dirname "${BASH_SOURCE[0]}")

ready_gateways() {
  # shellcheck disable=SC2016 # A Go template.
  command kubectl get pods -l app.kubernetes.io/component=gateway -o go-template='{{range $pod := .items}}
    {{- if not .metadata.deletionTimestamp}}{{range .status.conditions}}
    {{- if and (eq .type "Ready") (eq .status "True")}}{{println $pod.metadata.name}}{{end}}{{end}}{{end}}{{end}}'
}

ready_gateway() { ready_gateways | sed -n 1p | grep .; }

port_of() { cat "$cluster/ports/$1:$2"; }

# `exec` can only read a file of a ready gateway, and `port-forward` prints the address instead of forwarding to it.
kubectl() {
  case " $* " in
    *" exec "*"-gateway"*" -- cat "*) cat "$cluster/pods/$(ready_gateway)${*: -1}" ;;
    *" port-forward "*"-gateway"*) echo "https://localhost:$(port_of "$(ready_gateway)" 8443)" ;;
    *) command kubectl "$@" ;;
  esac
}

# Calls a ready gateway with its own token, unless $token has another.
quorate() {
  local pod argument arguments=()
  pod=$(ready_gateway) || return
  for argument; do
    [[ $argument != *.svc.cluster.local:7000 ]] || argument=127.0.0.1:$(port_of "${argument%%.*}" 7000)
    arguments+=("$argument")
  done
  QUORATE_URL=https://localhost:$(port_of "$pod" 8443) SSL_CERT_FILE=$cluster/pods/$pod/https/ca.crt \
    QUORATE_TOKEN=${token:-$(cat "$cluster/pods/$pod/data/gateway/admin-token")} command quorate "${arguments[@]}"
}

eventually() { # command
  local end=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $end ] || { "$@"; return; }
    sleep 0.5
  done
}

has_voters() { [ "$(quorate status | grep -cE '(leader|follower) +healthy')" = "$1" ]; }

settled() { # number of voters
  kubectl rollout status statefulset/quorate --timeout=3m >/dev/null
  # Earlier charts have a Deployment.
  kubectl rollout status statefulset,deployment -l app.kubernetes.io/component=gateway --timeout=3m >/dev/null
  eventually has_voters "$1"
}

upgrade() { helm upgrade quorate deploy/helm/quorate --reuse-values "$@"; }

revision() { kubectl get secret -l owner=helm,status=deployed -o 'jsonpath={.items[0].metadata.labels.version}'; }

# The specs and data of the release, and the identity of each node's pod.
release_state() {
  kubectl get statefulset,deployment -o 'jsonpath={.items[*].metadata.generation}'
  kubectl get secret,configmap -l app.kubernetes.io/name=quorate -o 'jsonpath={.items[*].metadata.resourceVersion}'
  node_pods
}

# The command must fail, print the text, and change nothing. Afterwards, this follows its advice for unblocking Helm.
refuses() { # text, command
  local text=$1 before output
  shift
  before=$(release_state)
  if output=$("$@" 2>&1); then
    echo "accepted: $*" >&2
    return 1
  fi
  grep -qF -- "$text" <<<"$output" || { echo "'$text' is not in: $output" >&2; return 1; }
  [ "$(release_state)" = "$before" ] || { echo "changed the release: $*" >&2; return 1; }
  eval "$(sed -n 's/.*Unblock them: \(.*pending-rollback\).*/\1/p' <<<"$output")"
}

is_interrupted() { [[ "$(kubectl create job quorate-set-aside-1 --image none --dry-run=server 2>&1)" = *denied* ]]; }

node_pods() { kubectl get pods -l app.kubernetes.io/component=node -o 'jsonpath={.items[*].metadata.uid}'; }

has_no_recovery_pod() { [ -z "$(kubectl get pods -l app.kubernetes.io/component=recovery -o name)" ]; }

secret_key() { kubectl get secret quorate -o "go-template={{index .data \"$1\" | base64decode}}"; }

set_secret() { kubectl patch secret quorate -p "{\"stringData\": {\"secret\": \"$1\"}}"; }

is_value() { [ "$(quorate kv get "$1")" = "$2" ]; }

has_value() { eventually is_value "$@"; } # key, value

api() { # path, options of curl
  local pod
  pod=$(ready_gateway)
  curl -sS --fail-with-body --noproxy '*' --cacert "$cluster/pods/$pod/https/ca.crt" -K "$cluster/pods/$pod/data/gateway/curlrc" \
    "${@:2}" "https://localhost:$(port_of "$pod" 8443)/api/v1/$1"
}

service_token() { api access/accounts/admin/tokens --json '{}' | grep -oE 'qrt_\w+'; }

is_revoked() { [[ "$(token=$1 quorate members 2>&1)" = *token* ]]; }

# Traefik serves the Gateway `public` for console.example.org, with the certificate in ca.crt.
# Each gateway pod has its own port here, so each gets an EndpointSlice. Only the type FQDN admits a loopback address.
start_traefik() { # port
  local pod
  for pod in $(ready_gateways); do
    kubectl apply -f - <<YAML
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: $pod, labels: { kubernetes.io/service-name: quorate } }
addressType: FQDN
ports: [{ name: https, port: $(port_of "$pod" 8443), appProtocol: https }]
endpoints: [{ addresses: [127.0.0.1], conditions: { ready: true } }]
YAML
  done
  openssl req -x509 -nodes -subj /CN=public -addext subjectAltName=DNS:console.example.org -out ca.crt -keyout public.key 2>/dev/null
  kubectl create secret tls public --cert ca.crt --key public.key
  kubectl apply -f - <<YAML
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: traefik }
spec: { controllerName: traefik.io/gateway-controller }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: public }
spec:
  gatewayClassName: traefik
  listeners:
    - { name: https, port: $1, protocol: HTTPS, tls: { mode: Terminate, certificateRefs: [{ group: "", kind: Secret, name: public }] } }
YAML
  traefik --entrypoints.https.address="127.0.0.1:$1" --providers.kubernetesgateway --global.checknewversion=false \
    --global.sendanonymoususage=false >&2 &
}
