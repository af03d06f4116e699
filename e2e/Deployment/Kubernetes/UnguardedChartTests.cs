namespace Quorate.EndToEnd.Deployment;

/// <summary>A single node, installed with the chart and programs of 0.4.0, which do not guard a rollback.</summary>
[Trait("Category", "Extended")]
public sealed class UnguardedChartTests(LocalKubernetes cluster) : IClassFixture<LocalKubernetes>
{
    [ReleasedChartFact]
    public async Task Version040_isUpgradedRolledBackAndFinalized_withItsCaAndItsTokens()
    {
        await ReleasedChart.AddImagesAsync(cluster, EarlierVersion.Version040);
        await cluster.RunAsync(Script);
    }

    private static string Script => $$"""
        {{ReleasedChart.Install(EarlierVersion.Version040)}}
        earlier=$(kubectl exec deploy/quorate-gateway -- cat /data/gateway/admin-token)
        secret_key ca.key >ca.key
        quorate kv put upgraded yes

        upgrade --wait --set image.tag=0.4.0
        helm rollback quorate 1 --wait
        upgrade --wait
        settled 1
        secret_key ca.key | cmp - ca.key
        token=$earlier has_value upgraded yes
        refuses "kubectl -n default delete secret -l 'owner=helm,name=quorate,version<4'" upgrade --set rotateCa=trust
        secret=$(secret_key secret)
        set_secret "$secret\nanother secret"
        refuses 'reinstall the retired cluster secret' upgrade
        set_secret "$secret"
        kubectl delete secret -l 'owner=helm,name=quorate,version<4'
        upgrade --set rotateCa=trust --dry-run=server >/dev/null

        # A rollback must also work when the only node is down.
        upgrade --set gateways.annotations.changed=true-value
        touch "$cluster/down/quorate-0"
        kubectl wait --for=condition=Ready=false pod/quorate-0 --timeout=2m
        helm rollback quorate 4
        rm "$cluster/down/quorate-0"
        settled 1

        for _ in $(seq 60); do api settings | grep '"key":"format","value":"{{EarlierVersion.PreviousFormat.Format + 1}}"' >/dev/null && break; sleep 1; done
        api settings | grep '"key":"format","value":"{{EarlierVersion.PreviousFormat.Format + 1}}"' >/dev/null

        set_secret "$secret\nanother secret"
        refuses 'undo the change of secret' helm rollback quorate 4
        """;
}
