namespace Quorate.EndToEnd.Deployment;

/// <summary>A single node, installed with the chart and the programs of the latest release.</summary>
[Trait("Category", "Extended")]
public sealed class ReleasedChartTests(LocalKubernetes cluster) : IClassFixture<LocalKubernetes>
{
    [ReleasedChartFact]
    public async Task Release_isUpgradedRolledBackAndFinalized_withItsCaAndItsTokens()
    {
        await ReleasedChart.AddImagesAsync(cluster, EarlierVersion.Release);
        await cluster.RunAsync(Script);
    }

    private static string Script => $$"""
        {{ReleasedChart.Install(EarlierVersion.Release)}}
        earlier=$(service_token)
        secret_key ca.key >ca.key
        quorate kv put upgraded yes

        upgrade --wait --set image.tag={{EarlierVersion.Release.Number}}
        settled 1
        upgrade --wait --set image.tag=,format={{EarlierVersion.Release.Format}}
        settled 1
        token=$earlier has_value upgraded yes
        quorate kv put downgraded yes

        # This runs the hook of the released chart.
        helm rollback quorate 1 --wait
        settled 1
        token=$earlier has_value downgraded yes
        upgrade --wait --set format={{EarlierVersion.Release.Format}}
        settled 1
        secret_key ca.key | cmp - ca.key

        api settings | grep '"key":"format","value":"{{EarlierVersion.Release.Format}}"' >/dev/null
        {{LocalKubernetes.Steps("### Keep a rollback possible", "## Grow the cluster")[1]}}
        settled 1
        for _ in $(seq 60); do api settings | grep '"key":"format","value":"{{EarlierVersion.PreviousFormat.Format + 1}}"' >/dev/null && break; sleep 1; done
        api settings | grep '"key":"format","value":"{{EarlierVersion.PreviousFormat.Format + 1}}"' >/dev/null

        set_secret "$(secret_key secret)\nanother secret"
        refuses 'undo the change of secret' helm rollback quorate 1
        """;
}
