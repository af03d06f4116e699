namespace Quorate.EndToEnd.Deployment;

/// <summary>The procedures of the manual's Kubernetes page. Each test leaves the shared release with three healthy voters.</summary>
[Trait("Category", "Extended")]
public sealed class ChartOperationTests(LocalKubernetes cluster) : IClassFixture<LocalKubernetes>
{
    private static readonly string Install = $"""
        rm -f "$cluster"/down/*
        helm status quorate >/dev/null 2>&1 ||
          {Step("## Install", "## Route traffic to the gateways").Trim()} --set gateways.replicas=1
        settled 3
        """;

    [KubernetesFact]
    public Task Restore_bringsBackTheBackup_onceForEachId_andKeepsTheClusterIfTheBackupIsMissing() => RunAsync($$"""
        kubectl apply -f "$fixtures/backups.yaml"
        kubectl create secret generic quorate-backup --from-literal "QUORATE_TOKEN=$(service_token)"
        upgrade --set backup.enabled=true,backup.secret=quorate-backup,backup.claim=backups
        quorate kv put restored before
        kubectl create job backup-now --from=cronjob/quorate-backup
        kubectl wait --for=condition=Complete job/backup-now --timeout=2m
        quorate kv put restored after
        earlier=$(revision)

        refuses 'the nodes are running' upgrade --set recovery.id=1,recovery.backup=latest,recovery.survivor=
        kubectl delete statefulset quorate --cascade=foreground
        refuses 'missing.tar' upgrade --set recovery.id=1,recovery.backup=missing.tar,recovery.survivor=
        eventually has_no_recovery_pod
        upgrade --wait
        settled 3
        has_value restored after

        # The restore ends between the first and the second volume.
        kubectl delete statefulset quorate --cascade=foreground
        kubectl apply -f "$fixtures/interruption.yaml"
        eventually is_interrupted
        [ "$(code upgrade --set recovery.id=half,recovery.backup=latest,recovery.survivor=)" = 1 ]
        kubectl delete -f "$fixtures/interruption.yaml"
        refuses 'Repeat the recovery' upgrade
        refuses 'unfinished-recovery' helm rollback quorate "$earlier"
        eventually eval '! is_interrupted'

        {{StepWithStoppedNodes("## Restore a backup", "## Recover from a lost quorum")}}
        settled 3
        has_value restored before
        [ "$(ls -d "$cluster"/pods/quorate-[0-2]/data/before-*/log | wc -l)" -ge 3 ]

        # Neither a rollback nor a failed recovery makes the chart forget this one. A rollback starts the stopped nodes.
        quorate kv put restored later
        helm get values quorate -o yaml >restored.yaml
        kubectl delete statefulset quorate --cascade=foreground
        helm rollback quorate "$earlier"
        kubectl delete statefulset quorate --cascade=foreground
        refuses 'already used' upgrade -f restored.yaml --set recovery.backup=other.tar
        upgrade -f restored.yaml --wait >notes
        grep -q 'NOT repeated' notes
        settled 3
        has_value restored later
        """);

    [KubernetesFact]
    public Task LostQuorum_isRecoveredFromTheSurvivor() => RunAsync($$"""
        quorate kv put survived yes
        touch "$cluster"/down/quorate-{0,1}
        kubectl wait --for=condition=Ready=false pod/quorate-{0,1,2} --timeout=2m
        refuses 'no node is ready' upgrade --set nodes.replicas=1

        # One node starts again on an empty volume.
        rm -r "$cluster/pods/quorate-0/data/node" "$cluster/down/quorate-0"
        eventually test -s "$cluster/pods/quorate-0/data/node/identity"
        kubectl delete statefulset quorate --cascade=foreground
        rm "$cluster"/down/*
        refuses 'must be one of' upgrade --set recovery.id=2,recovery.survivor=quorate-9,recovery.backup=
        refuses 'is empty' upgrade --set recovery.id=2,recovery.survivor=quorate-0,recovery.backup=

        {{StepWithStoppedNodes("## Recover from a lost quorum", "## Rotate the CA")}}
        helm get notes quorate | grep 'quorate-2 was changed in place' >/dev/null
        settled 3
        has_value survived yes
        grep -q refound "$cluster/pods/quorate-2/data/node/acts.jsonl"
        """);

    [KubernetesFact]
    public Task Volumes_areEnlargedWithoutARestart_andReplaced() => RunAsync($$"""
        quorate kv put volume kept
        small=$(revision)
        refuses 'cascade=orphan' upgrade --set nodes.storage=20Gi
        pods=$(node_pods)
        {{Step("## Enlarge the volumes", "## Schedule backups")}}
        settled 3
        [ "$(node_pods)" = "$pods" ]
        [ "$(kubectl get pvc data-quorate-{0,1,2} -o 'jsonpath={.items[*].status.capacity.storage}')" = '20Gi 20Gi 20Gi' ]
        refuses 'nodes.storage' helm rollback quorate "$small"

        old=$(readlink "$cluster/pods/quorate-1/data")
        {{Step("## Replace a volume", "## Enlarge the volumes")}}
        settled 3
        [ "$(readlink "$cluster/pods/quorate-1/data")" != "$old" ]
        has_value volume kept
        """);

    [KubernetesFact]
    public Task Cluster_growsAndShrinks_butNoUpgradeOrRollbackDropsAVoter() => RunAsync($$"""
        quorate kv put size kept
        three=$(revision)
        refuses 'quorate members remove' upgrade --set nodes.replicas=1

        {{Step("## Grow the cluster", "## Shrink the cluster")}}
        settled 5
        refuses 'voters quorate-3, quorate-4' helm rollback quorate "$three"

        {{Step("## Shrink the cluster", "## Replace a volume")}}
        settled 3
        helm rollback quorate "$three" --wait
        has_value size kept
        """);

    [KubernetesFact]
    public Task Upgrade_withInvalidOptions_orWhileANodeIsDown_isRefused() => RunAsync("""
        refuses 'format must be' upgrade --set format=99
        touch "$cluster/down/quorate-1"
        kubectl wait --for=condition=Ready=false pod/quorate-1 --timeout=2m
        refuses 'these voters are behind, partitioned or down: quorate-1' upgrade --set format=11

        # A change that restarts no node is still possible.
        unchanged=$(revision)
        upgrade --set gateways.annotations.changed=true-value
        helm rollback quorate "$unchanged"
        rm "$cluster/down/quorate-1"
        settled 3
        """);

    [KubernetesFact]
    public Task Ca_isRotatedInOrder_andNoRollbackBringsItBack() => RunAsync($$"""
        before=$(revision)
        secret_key ca.crt >old.crt
        refuses 'the next step is trust' upgrade --set rotateCa=retire
        {{string.Concat(LocalKubernetes.Steps("## Rotate the CA", null))}}
        settled 3

        secret_key ca.crt >new.crt
        [ "$(grep -c BEGIN new.crt)" = 1 ]
        for certificate in "$cluster"/pods/quorate-[0-2]/tls/quorate-*/tls.crt "$cluster/pods/$(ready_gateway)/https/tls.crt"; do
          openssl verify -CAfile new.crt "$certificate"
          [ "$(code openssl verify -CAfile old.crt "$certificate")" != 0 ]
        done

        refuses 'undo the change of ca.crt' helm rollback quorate "$before"
        rotated=$(revision)
        upgrade --set rotateCa=
        helm rollback quorate "$rotated"
        secret_key ca.crt | cmp - new.crt
        """);

    [KubernetesFact]
    public Task Gateways_areRoutedByTraefik_logNoCredential_andLeaveNoToken() => RunAsync($$"""
        first=$(eval "$(helm get notes quorate | grep admin-token)" | sed -n 1p)
        token=$first quorate status
        kept=$(service_token)

        {{Step("## Route traffic to the gateways", "## Upgrade and roll back").Trim()}} --set gateways.replicas=2
        settled 3
        eventually is_revoked "$first"
        token=$kept quorate status

        port={{FreePort.Next()}}
        start_traefik "$port"
        through_traefik() {
          curl -sS --fail-with-body --noproxy '*' --cacert ca.crt --connect-to "::127.0.0.1:$port" \
            -H "Authorization: Bearer $kept" https://console.example.org/api/v1/cluster
        }
        eventually through_traefik
        through_traefik | grep '"hasQuorum":true' >/dev/null

        upgrade --wait --set gateways.replicas=1
        [ "$(code grep -rE "qrt_|/sign-in/|PRIVATE KEY|$(secret_key secret)" "$cluster/logs")" = 1 ]
        """);

    private static string Step(string heading, string next) => LocalKubernetes.Steps(heading, next)[0];

    private static string StepWithStoppedNodes(string heading, string next) =>
        Step(heading, next).Replace("statefulset quorate", "statefulset quorate --ignore-not-found");

    private Task<string> RunAsync(string script) => cluster.RunAsync($"{Install}\n{script}");
}
