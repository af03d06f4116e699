using Quorate.Gateway.Operations.Incidents;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>Which incident an alert joins, how copies merge, and how text is escaped, without a cluster.</summary>
public sealed class IncidentModelTests
{
    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly AlertView Node1 = Alert("a1", ProblemKinds.NodeAway, "n1");
    private static readonly AlertView Node2 = Alert("a2", ProblemKinds.NodeAway, "n2");
    private static readonly AlertView Quorum = Alert("a3", ProblemKinds.NoQuorum, null, ProblemSeverities.Critical);

    [Fact]
    public void NodesThatFailTogether_BecomeOneIncident_WhenTheQuorumIsLost()
    {
        var (first, second) = (Assign([Node1]), Assign([Node2]));

        var outage = Assign([After(20, Quorum), Node1, Node2], first, second);

        Assert.Equal((first.Id, 3, ProblemKinds.NoQuorum), (outage.Id, outage.Alerts.Count, outage.Headline().Cause.Kind));
        Assert.Equal([second.Id], outage.FormerIds);
        Assert.True(outage.IsSameAs(second));
    }

    [Fact]
    public void QuorumLoss_NamesAnOlderNodeFailure_ButDoesNotTakeItsStart()
    {
        var outage = Assign([After(600, Quorum), Node1, After(600, Node2)], Assign([Node1]));

        Assert.Equal([Quorum.Id], outage.Views().Select(alert => alert.Id));
        Assert.Equal(["n1", "n2"], outage.Nodes);
    }

    [Theory]
    [InlineData(ProblemSeverities.Warning, 600, true)]
    [InlineData(ProblemSeverities.Critical, 10, true)]
    [InlineData(ProblemSeverities.Critical, 600, false)]
    public void LaterProblemOfAQueue_Joins_UnlessItIsMoreSevereAndMuchLater(string severity, int seconds, bool joins)
    {
        var dead = Alert("b1", ProblemKinds.DeadLetters, "mail");
        var full = After(seconds, Alert("b2", ProblemKinds.QueueFull, "mail", severity));

        var incident = Assign([full, dead], Assign([dead]));

        Assert.Equal(joins ? dead.Problem : full.Problem, incident.Headline().Cause);
    }

    [Fact]
    public void Conflict_ThatBlocksACollection_JoinsTheNotice_ButAnotherCollectionDoesNot()
    {
        var notice = Alert("c1", ProblemKinds.ConflictsOpen, "eu", ProblemSeverities.Info);
        var carts = After(1, Alert("c2", ProblemKinds.DocumentsBlocked, "carts"));
        var orders = After(2, Alert("c3", ProblemKinds.DocumentsBlocked, "orders"));
        var moved = After(3, Alert("c4", ProblemKinds.ConflictsOpen, "us", ProblemSeverities.Info));

        var incident = Assign([carts, notice], Assign([notice]));

        Assert.Equal(notice.Id, Assign([moved, notice], Assign([notice])).Id);
        Assert.Equal([carts.Problem, notice.Problem], incident.Headline().All);
        Assert.Equal(
            [[orders.Problem], [carts.Problem, notice.Problem]],
            ProblemGrouping.Relate([orders.Problem, notice.Problem, carts.Problem]).Select(group => group.All));
    }

    [Fact]
    public void Incident_IsAcknowledged_WithItsLastAlertThatIsNoNotice()
    {
        var notice = Alert("d3", ProblemKinds.ConflictsOpen, "eu", ProblemSeverities.Info);
        AlertView[] alerts = [Alert("d1", ProblemKinds.DeadLetters, "q"), Alert("d2", ProblemKinds.QueueFull, "q"), notice];
        var incident = new Incident("d1", [.. alerts.Select(alert => new IncidentAlert(alert))]);

        var partly = incident.WithAcknowledged("d1", new(Noon, "ann", null));
        var wholly = partly.WithAcknowledged("d2", new(Noon, "bo", "Looking."));

        Assert.Empty(partly.Acknowledgements);
        Assert.Equal([new(Noon, "bo", "Looking.")], wholly.Acknowledgements);
        Assert.Equal(["ann", "bo", null], wholly.Views().Select(alert => alert.AcknowledgedBy));
    }

    [Fact]
    public void Alert_ThatReturnsWithItsId_OpensAnotherIncident()
    {
        var ended = new Incident(Node1.Id, [new(Resolved(Node1, 60))]);
        var again = After(90, Node1);

        var next = IncidentAssignment.Assign(again, Incident.GroupOf([again]), [], isReturning: true);

        Assert.False(next.IsSameAs(ended));
        Assert.Same(next, new IncidentIndex([ended, next]).Of(again));
    }

    [Theory]
    [InlineData(ProblemKinds.DeadLetters, null, 9)]
    [InlineData(ProblemKinds.DiskLow, null, -20)]
    [InlineData(ProblemKinds.Custom, "5 < 10", -20)]
    [InlineData(ProblemKinds.Custom, "5 > -30", 9)]
    [InlineData(ProblemKinds.ClockOff, null, -20)]
    public void Peak_IsTheWorstValueOfItsKind(string kind, string? detail, double worst)
    {
        var problem = (Alert("a", kind, "x").Problem with { Detail = detail }).Completed();
        double[] values = kind == ProblemKinds.DeadLetters ? [5, 9, 2] : [5, 9, -20, 2];

        var peak = values.Select(value => AlertOutcome.Measure(problem with { Value = value }, Noon))
            .Aggregate((one, other) => AlertOutcome.Worst(problem, one, other));

        Assert.Equal(worst, peak!.Value);
    }

    [Theory]
    [InlineData("Queue 'it is full' has 3 dead letters.", "Queue 'it is full' had 3 dead letters.")]
    [InlineData("2 clients are waiting for lock 'a', held by who is there.",
        "2 clients were waiting for lock 'a', held by who is there.")]
    [InlineData("'g' in is has stopped and is 3 records behind 's'.", "'g' in is had stopped and was 3 records behind 's'.")]
    public void PastTense_LeavesNamesAlone(string present, string past) =>
        Assert.Equal(past, Common.Upgrades.OldSentences.InPastTense(Node1.Problem with { Detail = "who is there", Message = present }));

    [Fact]
    public void Copies_ThatWereChangedApart_MergeToTheSameIncident()
    {
        var here = new Incident(Node1.Id, [new(Node1), new(Quorum)]) { Notes = [new("1", Noon, "ann", "here")] };
        var there = new Incident(Quorum.Id, [new(Resolved(Quorum, 60), 1), new(Node2)]) { Notes = [new("2", Noon, "bob", "there")] };

        var merged = here.Merge(there);

        Assert.True(here.IsSameAs(there));
        Assert.Equal(IncidentStore.JsonOf(merged), IncidentStore.JsonOf(there.Merge(here)));
        Assert.Equal(IncidentStore.JsonOf(merged), IncidentStore.JsonOf(merged.Merge(here)));
        Assert.Equal(["here", "there"], merged.Notes.Select(note => note.Text));
        Assert.Equal([Node1.Id, Node2.Id], merged.Firing().Select(alert => alert.Id));
        Assert.Null(merged.End());
    }

    [Fact]
    public void Incident_WithTooManyAlerts_KeepsTheFirstAndThoseThatFire()
    {
        var old = Enumerable.Range(0, Incident.MaxAlerts).Select(i => new IncidentAlert(Resolved(Alert($"0{i:x3}", ProblemKinds.DeadLetters, $"q{i}"), i)));

        var merged = new Incident("0000", [.. old]).Merge(new Incident("0000", [new(Node1)]));

        Assert.Equal((Incident.MaxAlerts, true), (merged.Alerts.Count, merged.Truncated));
        Assert.Equal((true, false, true), (merged.Has("0000"), merged.Has("0001"), merged.Has(Node1.Id)));
    }

    [Theory]
    [InlineData("no_quorum in eu.", "no_quorum in eu.")]
    [InlineData("![x](y) *a* _b_ `c`", @"!\[x\](y) \*a\* \_b\_ \`c\`")]
    [InlineData("<img src=x> &lt;", "&lt;img src=x&gt; &amp;lt;")]
    [InlineData("a|b\n# c\\", @"a\|b \# c\\")]
    [InlineData("https://example.org www.example.org @team", "https\\://example.org www\\.example.org @\u200Bteam")]
    [InlineData("    - item", @"\- item")]
    [InlineData("12. item", @"12\. item")]
    [InlineData("===", @"\===")]
    public void Report_KeepsUsersTextAsText(string text, string escaped) => Assert.Equal(escaped, IncidentReport.Escape(text));

    [Fact]
    public void LeaderChanges_NameOnlyPartitionsThatBothReadingsHave()
    {
        Dictionary<string, string?> before = new() { ["orders-0"] = "1", ["orders-1"] = "2" };

        Assert.Null(ActivityRecorder.DescribeLeaderChanges("bus", [], before));
        Assert.Equal(
            "Leader change in bus: orders-0: 1 → none.",
            ActivityRecorder.DescribeLeaderChanges(
                "bus", before, new() { ["orders-0"] = null, ["orders-1"] = "2", ["new-0"] = "1" })!
                .ToEnglish());
    }

    internal static AlertView Alert(string id, string kind, string? subject, string severity = ProblemSeverities.Warning) =>
        new(id, kind, AlertStates.Firing, new HealthProblem(kind, severity, subject, Noon, 1, null, $"{kind} {subject}.", "Look.") { Region = "eu" }.Completed(), null);

    private static AlertView Resolved(AlertView alert, int seconds) => alert with { State = AlertStates.Resolved, ResolvedAt = Noon.AddSeconds(seconds) };

    private static AlertView After(int seconds, AlertView alert) =>
        alert with { Problem = alert.Problem with { Since = Noon.AddSeconds(seconds) } };

    /// <summary>Assigns the first of some related alerts.</summary>
    private static Incident Assign(AlertView[] alerts, params Incident[] open) =>
        IncidentAssignment.Assign(alerts[0], Assert.Single(ProblemGrouping.Relate(alerts.Select(alert => alert.Problem))), open);
}
