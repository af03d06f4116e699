using System.Text.Json;
using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Components.Pages.Backups;
using Quorate.Dashboard.Components.Pages.Consortium;
using Quorate.Dashboard.Components.Pages.FaultInjection;
using Quorate.Dashboard.Components.Pages.Leaders;
using Quorate.Dashboard.Components.Pages.Nodes;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

/// <summary>The console in Byzantine mode.</summary>
public class ConsortiumPagesTests : ConsoleContext
{
    private static readonly ConsortiumView Healthy = ConsortiumExamples.Healthy;

    private static readonly ConsortiumView Staked = Healthy with
    {
        Stake = new(
            EvidenceMs: 14 * 86_400_000L, UnbondingMs: 21 * 86_400_000L, "_system.fees", WeightCap: 1499,
            [Bond("m1", 5000, 1499), Bond("m2", 1000, 1000) with { Unbonding = 250 }, Bond("m3", 1000, 1000), Bond("m4", 1000, 1000)],
            [new("m5", "key-m5", Height: 1100, Burned: 900, "m3", Revision: 7, DateTimeOffset.UnixEpoch)]),
    };

    private static readonly MotionView Motion = new(
        12, "remove", "Remove the member m4", JsonElement.Parse("""{"remove":"m4"}"""), "m2", ["m2"], ["m1", "m3", "m4"], 2, null);

    [Fact]
    public void Consensus_ListsMembersByOrganization_WithHeightRoundAndTolerance()
    {
        var page = Show<ConsensusPage>("/consensus", Healthy with { Round = 2 });

        Eventually(page, () => Assert.Equal(["m2", "m4", "m1", "m3"], All(page, "consortium-member-row").Select(row => row.GetAttribute("data-key"))));
        Assert.Equal(
            ("1,200", "2", "1"),
            (Find(page, "consensus-height").TextContent, Find(page, "consensus-round").TextContent, Find(page, "consensus-tolerance").TextContent));
        Eventually(page, () => Assert.Equal("healthy", Find(page, "headline").GetAttribute("data-severity")));
        Assert.Empty(All(page, "organization-dominant"));
    }

    [Fact]
    public void Consensus_BeforeAnyAlert_NamesTheFaultyMembersAndTheEntry()
    {
        var view = Healthy.Faulty("m2", member => member with { MissedVotes = 37 }) with
        {
            Evidence = [new("m4", "key-m4", 1190, 1, "precommit", "AAAA")],
            Divergences = [new("m3", 1100, 48211, "<b>kv</b>")],
        };

        var page = Show<ConsensusPage>("/consensus", view);

        Eventually(page, () => Assert.Equal(
            ["missing_votes", "double_signed", "voting", "diverged"], All(page, "member-standing").Select(each => each.GetAttribute("data-state"))));
        Assert.Equal("critical", Find(page, "headline").GetAttribute("data-severity"));
        Assert.Contains("37", Line(Find(page, "consortium-member-row")).TextContent);
        Assert.Matches(@"m4\s*precommit\s*1,190", Line(Find(page, "evidence-row")).TextContent);
        Assert.Matches(@"m3\s*48,211\s*1,100\s*<b>kv</b>", Line(Find(page, "divergence-row")).TextContent);
    }

    [Fact]
    public void Consensus_NamesAnOrganizationThatCanHaltTheCluster()
    {
        var page = Show<ConsensusPage>("/consensus", Healthy with { Members = [.. Healthy.Members.Select(Merged)] });

        Assert.Contains("Acme holds 50%", Find(page, "organization-dominant").TextContent);

        static ConsortiumMemberView Merged(ConsortiumMemberView member) => member.Name == "m3" ? member with { Organization = "Acme" } : member;
    }

    [Fact]
    public void Pages_UnderRaft_AreNotInTheMenuAndExplainThemselves()
    {
        var page = Open<ConsensusPage>("/consensus");
        ShowCluster(Examples.Cluster());

        Assert.Contains("does not run in Byzantine mode", Find(page, "empty-state").TextContent);
        Assert.Equal(
            ["/consensus", "/stake", "/motions", "/links"], MenuPage.All.Except(MenuPage.Offered(Examples.Cluster())).Select(each => each.Path));
        Assert.Equal(
            ["/topology?view=charts", "/stake", "/blobs"],
            MenuPage.All.Except(MenuPage.Offered(Healthy.AsTopology() with { FaultInjectionEnabled = true }))
                .Select(each => each.Address));
    }

    [Fact]
    public void Leaders_OffersNoElectionOrTerms()
    {
        var page = Show<LeadersPage>("/leaders", Healthy);

        Assert.Equal("/consensus", Find(page, "leaders-consensus").GetAttribute("href"));
        Assert.Empty(All(page, "transfer-leadership").Concat(All(page, "leaders-tile")));
    }

    [Fact]
    public void Topology_ShowsStandings_AndLeadsToMotionsForMembershipChanges()
    {
        var page = Show<TopologyPage>("/topology?view=members&node=m4", Healthy.Faulty("m4"));

        Find(page, "members-by-motion");
        Assert.Empty(All(page, "member-remove-m4"));
        Assert.Empty(All(page, "node-graph"));

        Navigate("/topology?node=m4");
        Assert.Equal("warning", Find(page, "node-card-m4").GetAttribute("data-severity"));
        Assert.DoesNotMatch("(?i)follower|leader|term ", Find(page, "node-graph").TextContent + Find(page, "node-panel").TextContent);
    }

    [Fact]
    public void Motion_IsApprovedAsTheChosenMember_AfterItsChangeIsShown()
    {
        Gateway.Answer("POST", "/api/v1/consortium/motions/12/vote", new MotionResponse(12, MotionStatuses.Pending, 1));
        var page = ShowMotions(Healthy with { ActsAs = ["m1", "m2", "m3", "m4"] });

        Press(page, "motion-approve");
        Assert.Contains("\"remove\": \"m4\"", Find(page, "motion-change").TextContent);
        Choose(page, "motion-member", "m3");
        Eventually(page, () => Assert.Contains("the vote of m3", Find(page, "confirm-consequences").TextContent));
        Submit(page, "confirm-dialog");

        Assert.Equal("pending", Find(page, "motion-outcome").GetAttribute("data-state"));
        Assert.Equal(new MotionVoteRequest(true, "m3"), Posted<MotionVoteRequest>());

        Gateway.List<MotionView>(Routes.Motions, () => []);
        ShowCluster((Healthy with { Height = Healthy.Height + 1 }).AsTopology());
        Eventually(page, () => Assert.Empty(All(page, "motion-outcome")));
    }

    [Fact]
    public void Motion_ThatTheOwnMemberApproved_CanOnlyBeRejected()
    {
        var page = ShowMotions(Healthy with { ActsAs = ["m2"] });

        Find(page, "motion-reject");
        Assert.Empty(All(page, "motion-approve"));
        Assert.Matches(@"releases/\s*m1, m2\s*2", Line(Find(page, "policy-row")).TextContent);
    }

    [Fact]
    public void Motion_ThatPassesButCannotBeApplied_ShowsTheError()
    {
        Gateway.Answer("POST", "/api/v1/consortium/motions/12/vote", new MotionResponse(12, MotionStatuses.Failed, 0) { Error = "No such member." });
        var page = ShowMotions(Healthy);

        Press(page, "motion-approve");
        Submit(page, "confirm-dialog");

        Assert.Matches(@"Motion 12: failed.*No such member\.", Find(page, "motion-outcome").TextContent);
    }

    [Fact]
    public void Backups_AreRestoredIntoANewGenesis()
    {
        var page = Show<BackupsPage>("/backups", Healthy);

        Eventually(page, () => Assert.Contains("--from-backup", Find(page, "backup-restore").TextContent));
        Assert.Single(All(page, "backup-download"));
    }

    [Fact]
    public void Propose_SendsThePolicy_AndRejectsAnInvalidCount()
    {
        Gateway.Answer("POST", Routes.Motions, new MotionResponse(Motion.Id, MotionStatuses.Pending, 2));
        var page = ShowMotions(Healthy);
        Press(page, "motion-propose");
        Choose(page, "motion-kind", "set_policy");
        Type(page, "motion-prefix", "config/");
        Type(page, "motion-writers", "m1,m3");

        Type(page, "motion-required", "two");
        Eventually(page, () => Assert.True(Find(page, "confirm-submit").HasAttribute("disabled")));
        Type(page, "motion-required", "2");
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Submit(page, "confirm-dialog");

        Find(page, "motion-outcome");
        Assert.Equivalent(new MotionRequest(SetPolicy: new("keys", ["m1", "m3"], "config/", 2)), Posted<MotionRequest>(), strict: true);
    }

    [Fact]
    public void Propose_ForAnExistingPolicy_KeepsWhatIsNotEdited()
    {
        Gateway.Answer("POST", Routes.Motions, new MotionResponse(Motion.Id, MotionStatuses.Pending, 2));
        var page = ShowMotions(Healthy);
        Gateway.Answer("GET", Routes.Policies, new Page<PolicySpec>([new("keys", ["m1", "m2"], "kept/", 2)], null));
        Press(page, "motion-propose");
        Choose(page, "motion-kind", "set_policy");
        Type(page, "motion-writers", "m1,m3");
        Type(page, "motion-prefix", "kept/");
        Eventually(page, () => Assert.Equal("2", Find(page, "motion-required").GetAttribute("value")));

        Submit(page, "confirm-dialog");

        Find(page, "motion-outcome");
        Assert.Equivalent(new PolicySpec("keys", ["m1", "m3"], "kept/", 2), Posted<MotionRequest>()!.SetPolicy, strict: true);
    }

    [Fact]
    public void Write_ThatBecameAVote_LinksToTheMotions()
    {
        var words = new Dashboard.Resources.Text().Refusal(ErrorCodes.AgreementRequired, "Motion 12 is open.");

        var notice = Render<Components.Controls.Failure>(parameters => parameters.Add(each => each.Words, words).Add(each => each.TestId, "error"));

        Assert.Equal("/motions", First(notice, ".notice:not(.critical) a").GetAttribute("href"));
    }

    [Fact]
    public void Faults_StoppingASecondMember_WarnsThatConsensusHalts()
    {
        var page = Show<FaultsPage>("/faults", Healthy.Faulty("m4", member => member with { InjectedFault = Misbehaviors.Silent }));

        Press(page, "node-stop-m3");

        Assert.Contains("Consensus halts", Find(page, "confirm-consequences").TextContent);
        Assert.Equal((false, true), (Find(page, "node-heal-m4").HasAttribute("disabled"), Find(page, "node-heal-m3").HasAttribute("disabled")));
    }

    [Fact]
    public void Faults_Misbehave_PostsTheChosenBehavior()
    {
        Gateway.Answer("POST", "/api/v1/lab/nodes/m4/misbehave", new MemberFault("m4", Misbehaviors.Diverge));
        var page = Show<FaultsPage>("/faults", Healthy);

        Press(page, "node-misbehave-m4");
        Choose(page, "misbehavior", Misbehaviors.Diverge);
        Eventually(page, () => Assert.Contains("computes a wrong result", Find(page, "confirm-consequences").TextContent));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal(Misbehaviors.Diverge, Posted<MisbehaveRequest>().Behavior));
    }

    [Fact]
    public void Stake_ShowsTheCapAbsenceFeesAndSlashings()
    {
        var page = Show<StakePage>("/stake", Staked.Faulty("m2", member => member with { MissedVotes = 37 }));

        Eventually(page, () => Assert.Matches(@"m1\s*5,000\s*1,499 \(capped\)", Line(Find(page, "stake-row")).TextContent));
        Assert.Matches(@"(?s)m2.*250.*12\s*37", Line(All(page, "stake-row").ElementAt(1)).TextContent);
        Assert.Contains("capped at 1,499", Find(page, "stake-cap").TextContent);
        Assert.Matches(@"m5\s*900\s*1,100\s*m3", Line(Find(page, "slashing-row")).TextContent);
        Assert.Contains("/stake", MenuPage.Offered(Staked.AsTopology()).Select(each => each.Path));
    }

    [Theory]
    [InlineData("stake-bond", Routes.StakeBond, @"(?s)locked for 21\sd.*7,500 credits are available")]
    [InlineData("stake-unbond", Routes.StakeUnbond, @"locked for 21\sd")]
    public void Stake_ChangesTheOwnBond_AfterStatingTheLockedPeriod(string button, string route, string consequences)
    {
        Gateway.Answer("POST", route, new BondResponse("m1", 1, 1, 0));
        Gateway.Answer("GET", Routes.Stake, Staked.Stake! with { Members = [Bond("m1", 5000, 1499) with { Available = 7500 }] });
        var page = Show<StakePage>("/stake", Staked);
        Press(page, button);

        Type(page, "stake-amount", "1,500");
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Eventually(page, () => Assert.Matches(consequences, Find(page, "confirm-consequences").TextContent));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal(new BondRequest(1500, "m1"), Posted<BondRequest>()));
        Assert.Contains(Gateway.Requests, request => request.Asked == $"POST {route}");
    }

    private static MemberStakeView Bond(string name, long stake, long weight) => new(name, stake, weight, 0, [], Fees: 12, $"_member.{name}");

    private T Posted<T>() => JsonSerializer.Deserialize<T>(
        Assert.Single(Gateway.Requests, request => request.Asked.StartsWith("POST", StringComparison.Ordinal)).Body!, ContractJson.Options)!;

    private IRenderedComponent<MotionsPage> ShowMotions(ConsortiumView view)
    {
        Gateway.List<MotionView>(Routes.Motions, () => [Motion]);
        Gateway.List<PolicySpec>(Routes.Policies, () => [new("keys", ["m1", "m2"], "releases/", 2)]);
        return Show<MotionsPage>("/motions", view);
    }

    private IRenderedComponent<TPage> Show<TPage>(string address, ConsortiumView view)
        where TPage : IComponent
    {
        var page = Open<TPage>(address);
        Feed.Snapshot(Topics.Problems, ProblemsView.None);
        ShowCluster(view.AsTopology());
        return page;
    }
}
