using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>Faults of real node processes, caused from outside, as the console shows them.</summary>
[Collection(OwnGatewayCollection.Name)]
public sealed class ObservedStateTests(Chromium browser)
{
    [BrowserFact]
    [Trait("Category", "Slow")]
    public async Task AllLinksDropTraffic_everyLinkIsDown_andNoStopIsCalledSafe()
    {
        await using var cluster = await RelayedCluster.StartAsync();
        await using var tab = await browser.OpenAsync(cluster.Gateway, "/topology");
        var links = tab.Page.Locator("[data-testid^='link-n']");
        await Expect(links.And(tab.Page.Locator("[data-state=up]"))).ToHaveCountAsync(3);
        Assert.False((await cluster.Gateway.Client.GetClusterAsync()).FaultInjectionEnabled);

        cluster.NodeLinks.ToList().ForEach(link => link.Drop());

        await Expect(links.And(tab.Page.Locator("[data-state=down]"))).ToHaveCountAsync(3);
        foreach (var id in RelayedCluster.Ids)
        {
            await ExpectNodeAsync(tab, id, "partitioned", "Writes stop");
        }

        await Expect(tab.Page.Locator("h1")).Not.ToContainTextAsync("down");
        await ShootAsync(cluster, "/topology", "all-cut");
        await tab.GoAsync("/");
        await Expect(tab.Page.Locator("[data-testid=overview-link][data-state=down]")).ToHaveCountAsync(3);
        await Expect(tab.TestId("problem-row").First).ToContainTextAsync("n1, n2 and n3 are partitioned");
        await ShootAsync(cluster, "/", "all-cut-overview");

        cluster.NodeLinks.ToList().ForEach(link => link.Heal());
        await tab.ExpectQuorumAsync("3 of 3 voters healthy, 1 can fail");
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task SlowFollower_isBehindInEveryReading_raisesOneWarning_andIsNoSpare()
    {
        await using var cluster = await RelayedCluster.StartAsync();
        var client = cluster.Gateway.Client;
        var (leader, slow, other) = await cluster.RolesAsync();
        await using var tab = await browser.OpenAsync(cluster.Gateway, "/topology");
        cluster.StartLoad();

        cluster[leader, slow].Throttle(7000);
        await ExpectNodeAsync(tab, slow, "behind", "Writes continue");
        await ExpectNodeAsync(tab, other, "healthy", "Writes stop");
        await Deadlines.EventuallyAsync(
            async () =>
            {
                var topology = await client.GetClusterAsync();
                var node = topology.Nodes.Single(each => each.Id == slow);
                Assert.Equal(
                    (NodeConditions.Behind, true, 0), (node.Condition, topology.HasQuorum, topology.FaultTolerance));
                Assert.True((await cluster.Gateway.Http.GetAsync(Routes.Ready)).IsSuccessStatusCode);
                return node.LagSeconds > 15 && (await ProblemsAsync(cluster)).Count > 0;
            },
            "the follower is over 15 s behind, and has an alert");

        var problem = Assert.Single(await ProblemsAsync(cluster));
        Assert.Equal((ProblemKinds.NodeBehind, slow, ProblemSeverities.Warning),
            (problem.Kind, problem.Subject, problem.Severity));
        var removal = await Assert.ThrowsAsync<QuorateException>(() => client.RemoveMemberAsync(other));
        Assert.Equal(ErrorCodes.UnsafeChange, removal.Code);
        var transfer = await Assert.ThrowsAsync<QuorateException>(() => client.TransferLeadershipAsync(slow));
        Assert.Contains("because it is behind", transfer.Message);
        await ShootAsync(cluster, "/topology", "slow");
        await tab.GoAsync("/replication");
        await Expect(LagRow(tab, slow))
            .ToContainTextAsync(new Regex(@"behind[\s\S]*\+[\d.]+\s/s"), new() { Timeout = 120_000 });
        await ShootAsync(cluster, "/replication", "slow-lag");

        cluster[leader, slow].Heal();
        await tab.ExpectQuorumAsync("3 of 3 voters healthy, 1 can fail");
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task StoppedFollower_hasALagRowThatGrows_andAnElectionHasARow()
    {
        await using var cluster = await RelayedCluster.StartAsync();
        var client = cluster.Gateway.Client;
        var (_, stopped, other) = await cluster.RolesAsync();
        await using var tab = await browser.OpenAsync(cluster.Gateway, "/replication");

        cluster.Kill(stopped);
        cluster.StartLoad();

        await Expect(LagRow(tab, stopped).GetByTestId("row-state")).ToHaveTextAsync("down");
        await Expect(LagRow(tab, other).GetByTestId("row-state")).ToHaveTextAsync("healthy");
        await Deadlines.EventuallyAsync(
            async () => (await client.ListSystemRowsAsync<SystemLag>(SystemView.Own)).Items
                .Any(row => row is { Behind: > 50, BehindSeconds: > 5, IsAtLeast: false } && row.Name == stopped),
            "the stopped follower's lag grows");
        await ShootAsync(cluster, "/replication", "stopped-lag");

        await client.CampaignAsync("scheduler", new("worker-1", TtlMs: 600_000));
        await tab.GoAsync("/leaders");
        await Expect(tab.Rows("system-leaders-row").Filter(new() { HasText = "scheduler" })).ToContainTextAsync("worker-1");
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task FollowerReceivesASnapshot_isCatchingUpThroughout_withItsProgress_andNoAlert()
    {
        await using var cluster = await RelayedCluster.StartAsync();
        var (leader, empty, _) = await cluster.RolesAsync();
        for (var i = 0; i < 80; i++)
        {
            await cluster.Gateway.PutAsync($"ballast/{i % 18}", new string('x', 900_000));
        }

        await using var tab = await browser.OpenAsync(cluster.Gateway, "/replication");
        cluster.Kill(empty);
        cluster.EmptyDisk(empty);
        cluster[leader, empty].Throttle(1_000_000);
        await cluster.StartNodeAsync(empty);

        await Expect(LagRow(tab, empty)).ToContainTextAsync(new Regex(@"receiving a snapshot, [\d.]+\sMB of [\d.]+\sMB"));
        await ShootAsync(cluster, "/replication", "snapshot-lag");
        await Deadlines.EventuallyAsync(
            async () =>
            {
                var topology = await cluster.Gateway.Client.GetClusterAsync();
                var node = topology.Nodes.Single(each => each.Id == empty);
                Assert.Equal(3, topology.Voters);
                Assert.Contains(node.Condition, new[] { NodeConditions.CatchingUp, NodeConditions.Healthy });
                Assert.DoesNotContain(await ProblemsAsync(cluster), problem => problem.Kind == ProblemKinds.NodeBehind);
                return topology.FaultTolerance == 1;
            },
            "the follower has caught up",
            TimeSpan.FromMinutes(3));
    }

    [BrowserFact]
    [Trait("Category", "Extended")]
    public async Task LinksThatOnlyAnElectionOrTheGatewayNeeds_areShownAsWhatTheyAre()
    {
        await using var cluster = await RelayedCluster.StartAsync();
        var (leader, first, second) = await cluster.RolesAsync();
        await using var tab = await browser.OpenAsync(cluster.Gateway, "/topology");

        cluster[first, second].Drop();
        await Expect(tab.TestId($"link-{first}-{second}"))
            .ToHaveAccessibleNameAsync($"{first} – {second}: no contact from {first} to {second}");
        await ExpectNodeAsync(tab, leader, "healthy", "Writes stop");
        await ExpectNodeAsync(tab, first, "healthy", "Writes continue");
        await ShootAsync(cluster, $"/topology?node={leader}", "one-way");
        await tab.GoAsync("/leaders");
        await tab.TestId("transfer-leadership").ClickAsync();
        await Expect(tab.Page.GetByRole(AriaRole.Dialog))
            .ToContainTextAsync($"There is no contact from {first} to {second}");
        await tab.Page.Keyboard.PressAsync("Escape");
        await tab.GoAsync("/topology");
        cluster[first, second].Heal();
        await ExpectNodeAsync(tab, leader, "healthy", "Election, then writes resume");

        cluster[RelayedCluster.FromGateway, first].Drop();
        await ExpectNodeAsync(tab, first, "not reachable from this gateway", "Writes continue");
        await ExpectNodeAsync(tab, leader, "healthy", "Election; outcome unknown");
        cluster[RelayedCluster.FromGateway, first].Heal();

        cluster[RelayedCluster.FromGateway, leader].Drop();
        await tab.ExpectQuorumAsync($"This gateway does not reach the leader, {leader}");
        await ShootAsync(cluster, "/topology", "leader-not-reachable");
        await tab.GoAsync("/");
        await Expect(tab.TestId("problem-row").First).ToContainTextAsync("A gateway cannot reach the leader");
        await ShootAsync(cluster, "/", "leader-not-reachable-overview");
        await Expect(tab.Page.Locator("main"))
            .Not.ToContainTextAsync(new Regex("No leader|[Nn]o quorum|lost its quorum"));
    }

    [BrowserFact]
    [Trait("Category", "Slow")]
    public async Task CutLinkBetweenRegions_isOnTopology_butNotInTheHeadlineOfAnotherRegion()
    {
        await using var gateway = await Gateway.StartAsync("--regions", "eu,us,ap");
        await using var tab = await browser.OpenAsync(gateway, "/topology");

        await gateway.Client.CutLinkAsync("eu", "us");

        await Expect(tab.Row("map-region-link", "eu-us")).ToHaveAttributeAsync("data-state", RegionLinkStates.Cut);
        await Expect(tab.TestId("headline")).ToContainTextAsync(new Regex(@"The link from \w+ to \w+ is disconnected"));
        await Expect(tab.TestId("map-region-advice")).ToContainTextAsync("can then conflict");
        await tab.GoAsync("/topology?region=ap");
        await Expect(tab.TestId("headline")).ToHaveAttributeAsync("data-severity", RowSeverities.Healthy);
    }

    [EarlierVersionFact]
    [Trait("Category", "Extended")]
    public async Task ReleasedNodes_workBesideThisVersion_andTheirLinksAreMeasured()
    {
        var released = await EarlierVersion.Release.BuildNodeAsync();

        // A founder of this version could begin at a log format that the released nodes do not support.
        await using var cluster = await RelayedCluster.StartAsync(released);
        await cluster.Gateway.Client.TransferLeadershipAsync("n2");
        cluster.Kill("n1");
        await cluster.UntilAsync(topology => topology.Nodes[0].Condition == NodeConditions.Down, "n1 is down");
        await cluster.StartNodeAsync("n1");
        await cluster.UntilAsync(topology => topology is { HealthyVoters: 3, FaultTolerance: 1 }, "n1 is upgraded");
        await cluster.Gateway.Client.TransferLeadershipAsync("n1");

        await cluster.UntilAsync(
            topology => topology is { Leader: "n1", HealthyVoters: 3, IsToleranceAtMost: false }
                && topology.Links.All(link => link.State != LinkStates.Unmeasured)
                && topology.Nodes[0].IfStopped?.Effect == StopEffects.Election,
            "the link between the released followers is measured");

        cluster["n1", "n2"].Drop();
        await cluster.UntilAsync(topology => topology.Nodes[1].Condition == NodeConditions.Partitioned, "n2 is partitioned");
    }

    private static ILocator LagRow(Tab tab, string node) => tab.Row("system-lag-row", $"quorate/{node}/log");

    private static async Task<IReadOnlyList<HealthProblem>> ProblemsAsync(RelayedCluster cluster) =>
        (await cluster.Gateway.Http.GetFromJsonAsync<ProblemsView>(Routes.Problems, ContractJson.Options))!.Items;

    private static async Task ExpectNodeAsync(Tab tab, string id, string state, string ifStopped)
    {
        var row = tab.Row("node-row", id);
        await Expect(row.GetByTestId("row-state")).ToHaveTextAsync(state);
        await Expect(row).ToContainTextAsync(ifStopped);
    }

    private async Task ShootAsync(RelayedCluster cluster, string path, string name)
    {
        foreach (var look in Look.WantsPictures ? Look.All : [])
        {
            await using var tab = await browser.OpenAsync(cluster.Gateway, path, look);
            await tab.ShootAsync($"observed-{name}-{look.Name}");
        }
    }
}
