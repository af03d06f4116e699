namespace Quorate.EndToEnd.Deployment;

/// <summary>
/// The gateways move from the Deployment of the 0.9.0 chart to a StatefulSet. The programs stay the same.
/// </summary>
[Trait("Category", "Extended")]
public sealed class GatewayVolumeTests(LocalKubernetes cluster) : IClassFixture<LocalKubernetes>
{
    [KubernetesFact]
    public Task Upgrade_keepsAGatewayReady_andTheAuditLogThenOutlivesItsPod() => cluster.RunAsync($$"""
        mkdir released
        git -C '{{Paths.Repository}}' archive 3e7beacd:deploy/helm/quorate | tar -x -C released
        version=$(helm show chart deploy/helm/quorate | sed -n 's/^version: //p')
        helm install quorate ./released --wait --set "nodes.replicas=1,gateways.replicas=1,image.tag=$version"
        settled 1

        (while [ ! -e upgraded ]; do ready_gateway >/dev/null || touch outage; sleep 0.5; done) &
        upgrade --wait
        touch upgraded
        wait $!
        [ ! -e outage ]
        [ -z "$(kubectl get deployment -o name)" ]
        handover=$(revision)

        is_audited() { api audit/export | grep 'kv/audited' >/dev/null; }
        quorate kv put audited yes
        eventually is_audited
        volume=$(readlink "$cluster/pods/quorate-gateway-0/data")
        kubectl delete pod quorate-gateway-0
        settled 1
        [ "$(readlink "$cluster/pods/quorate-gateway-0/data")" = "$volume" ]
        is_audited

        refuses 'delete statefulset quorate-gateway --cascade=orphan' upgrade --set gateways.storage=9Gi
        upgrade --wait
        helm rollback quorate "$handover" --wait
        [ -z "$(kubectl get deployment -o name)" ]
        is_audited
        """);
}
