using Quorate.Dashboard.Components.Pages.Consortium;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class ClusterLinksPageTests : ConsoleContext
{
    private static readonly ClusterLinkView Link = new(
        "orders", ClusterLinkStates.Sending, IsClosed: false, "ab12", "<b>port</b>", "outbox", TargetQueue: null, TimeoutMs: 60_000, TrustMs: 600_000,
        CreditLimit: 0, Escrow: 40, LagMs: 12_000, Backlog: 3, Sent: 9, Settled: 7, Returned: 0, LastReturn: null, Received: 0, Rejected: 0, BlockedBy: null,
        PeerHeight: 5, VerifiedAt: null, DateTimeOffset.UnixEpoch, NeedsProof: false, Conflict: null, new(256, 1024, 128));

    [Fact]
    public void Link_WithoutARelay_HasAnUnknownLagAndIsNotHealthy()
    {
        var page = Show("/links", Link, Link with { Name = "fees", State = ClusterLinkStates.NoRelay, LagMs = null });

        Eventually(page, () => Assert.Equal("The link fees has no working relay", Find(page, "headline").TextContent.Trim()));
        Assert.Equal("warning", Find(page, "headline").GetAttribute("data-severity"));
        Eventually(page, () => Assert.Matches(@"^12\ss Unknown$", string.Join(' ', All(page, "cluster-link-lag").Select(lag => lag.TextContent).Order())));
    }

    [Fact]
    public void Link_ThatIsFrozen_IsCriticalAndShowsTheConflict()
    {
        var page = Show("/links?link=orders", Link with { State = ClusterLinkStates.Frozen, Conflict = new(5, "aa11", "bb22") });

        Eventually(page, () => Assert.Equal("critical", Find(page, "headline").GetAttribute("data-severity")));
        Eventually(page, () => Assert.Equal("aa11bb22", Find(page, "cluster-link-conflict").TextContent));
        Assert.Contains("<b>port</b>", Find(page, "cluster-link-panel").TextContent);
    }

    private IRenderedComponent<ClusterLinksPage> Show(string address, params ClusterLinkView[] links)
    {
        Gateway.List<ClusterLinkView>(Routes.ClusterLinks, () => links);
        var page = Open<ClusterLinksPage>(address);
        Feed.Snapshot(Topics.Problems, ProblemsView.None);
        ShowCluster(ConsortiumExamples.Healthy.AsTopology());
        return page;
    }
}
