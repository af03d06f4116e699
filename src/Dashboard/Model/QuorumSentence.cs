namespace Quorate.Dashboard.Model;

/// <summary>The one sentence that says whether to worry.</summary>
public sealed record QuorumSentence(Severity Severity, string Sentence)
{
    /// <summary>The fault without the details of Raft; null if the sentence is short already.</summary>
    internal string? Brief { get; init; }

    public static QuorumSentence Of(Topology? topology, Text text, Clock clock)
    {
        if (topology is null)
        {
            return new QuorumSentence(Severity.Unknown, text["Quorum.Unknown"]);
        }

        if (topology is { Consortium: { } consortium, IsStalled: false })
        {
            var consensus = ConsensusWords.Sentence(consortium, text);
            return consensus with { Brief = consensus.Severity == Severity.Critical ? text["Quorum.None"] : Degraded(text) };
        }

        if (ConditionWords.OfGateway(topology, text) is { } fault)
        {
            return new QuorumSentence(Severity.Critical, fault);
        }

        if (!topology.HasQuorum)
        {
            return WithoutQuorum(topology, text);
        }

        var voters = text["Quorum.Voters", topology.HealthyVoters, topology.Voters];
        var tolerance = MapWords.Spares(topology.FaultTolerance, text);
        if (topology.IsToleranceAtMost)
        {
            tolerance = text["Scope.Because", tolerance, text["Quorum.LinksUnmeasured"]];
        }

        var leader = topology.LeaderSince is { } since
            ? text["Quorum.LeaderSince", topology.Leader, clock.Minute(since)]
            : text["Quorum.Leader", topology.Leader];
        var sentence = string.Join(text["Quorum.Comma"], voters, tolerance, leader, text["Quorum.Term", Format.Number(topology.Term)]);
        return new QuorumSentence(SeverityOf(topology), sentence) { Brief = Degraded(text) };
    }

    /// <summary>Of all regions: where writes work, and where the next failure stops them.</summary>
    public static QuorumSentence Of(Topology? topology, RegionsView? regions, Text text)
    {
        if (topology is null || regions is null)
        {
            return new QuorumSentence(Severity.Unknown, text["Quorum.Unknown"]);
        }

        var rows = RegionRow.Of(topology, regions, sample: null);
        var (stopped, unknown) = (Names(row => row.Severity == Severity.Critical), Names(row => row.Severity == Severity.Unknown));
        var fragile = Names(row => row is { Severity: Severity.Warning, Survives: 0 });
        string[] parts =
        [
            stopped.Length > 0 ? text["Quorum.StoppedIn", stopped] : unknown.Length > 0 ? text["Quorum.WorkIn", Names(row => row.Leader is not null)] : text["Quorum.Everywhere"],
            .. fragile.Length > 0 ? [text["Quorum.FragileIn", fragile]] : Array.Empty<string>(),
            .. unknown.Length > 0 ? [text["Quorum.UnknownIn", unknown]] : Array.Empty<string>(),
        ];
        var severity = stopped.Length > 0 ? Severity.Critical : rows.All(row => row.Severity == Severity.Healthy) ? Severity.Healthy : Severity.Warning;
        var brief = stopped.Length > 0 ? parts[0] : Degraded(text);
        return new QuorumSentence(severity, string.Join(text["Quorum.Comma"], parts)) { Brief = brief };

        string Names(Func<RegionRow, bool> which) => string.Join(text["Quorum.Comma"], rows.Where(which).Select(row => row.Id));
    }

    /// <summary>A quorum alone does not make writes work. Only a lost quorum is worse than a full quota or disk.</summary>
    public QuorumSentence With(ProblemsView? problems, Text text) =>
        Severity != Severity.Critical && problems?.Counts.FirstOrDefault(count => count.Kind is ProblemKinds.QuotaFull or ProblemKinds.DiskFull) is { } full
            ? new(Severity.Critical, full.Kind == ProblemKinds.QuotaFull ? text["Quorum.QuotaFull"] : text["Quorum.DiskFull"])
            : this;

    /// <summary>Most health rules do not run until the state is loaded.</summary>
    internal QuorumSentence WhileLoading(bool isLoading, Text text) =>
        isLoading && Severity == Severity.Healthy ? new(Severity.Unknown, text["Loading.Title"]) : this;

    /// <summary>Names the regions outside the filter that have no quorum.</summary>
    internal QuorumSentence WithOtherRegions(RegionsView? regions, string? shown, Text text) =>
        regions?.Regions.Where(region => region.Id != shown && region.Quorum is { Leader: null }).Select(region => region.Id).ToList() is [_, ..] stopped
            && shown is not null
            ? new(Severity.Critical, text["Quorum.StoppedIn", string.Join(text["Quorum.Comma"], stopped)])
            : this;

    /// <summary>A quorum shows nothing about attached systems or other critical problems. The sentence is healthy only if those are too.</summary>
    internal QuorumSentence WithSystems(IEnumerable<SystemView> systems, ProblemsView? problems, Text text)
    {
        if (Severity == Severity.Critical)
        {
            return this;
        }

        if (problems?.Items.FirstOrDefault(problem => problem.Severity == ProblemSeverities.Critical) is { } critical)
        {
            return new(Severity.Critical, text.Of(critical));
        }

        var troubled = systems.Where(system => system.Name != SystemView.Own).Select(StateOf)
            .Where(each => each.Severity != Severity.Healthy).OrderByDescending(each => each.Severity).ToList();
        return troubled is [var worst, ..] ? new(worst.Severity, text[$"Sentence.System.{worst.State}", worst.Name]) : this;
    }

    private static (string Name, string State, Severity Severity) StateOf(SystemView system) => system.Freshness switch
    {
        SystemFreshness.Down => (system.Name, "down", Severity.Critical),
        SystemFreshness.Denied => (system.Name, "denied", Severity.Critical),
        _ when system.Troubled?.GetValueOrDefault(SystemFacets.Members) + system.Troubled?.GetValueOrDefault(SystemFacets.Leaders) > 0 =>
            (system.Name, "degraded", Severity.Warning),
        _ => (system.Name, "", Severity.Healthy),
    };

    private static QuorumSentence WithoutQuorum(Topology topology, Text text)
    {
        var counting = VoterGroups.Counting(topology).Count;
        var voters = text["Quorum.Counting", counting, topology.Voters];
        var missing = Majority(topology.Voters) - counting;
        var need = missing > 0 ? text.Count("Quorum.Need", missing) : text["Quorum.Electing"];
        var sentence = string.Join(text["Quorum.Comma"], text["Quorum.None"], voters, need, text["Quorum.Term", Format.Number(topology.Term)]);
        return new QuorumSentence(Severity.Critical, sentence) { Brief = text["Quorum.None"] };
    }

    private static string Degraded(Text text) => text["Sentence.System.degraded", "Quorate"];

    /// <summary>A cluster of one never survives a failure, so that alone is no reason to warn.</summary>
    private static Severity SeverityOf(Topology topology)
    {
        var degraded = topology.HealthyVoters < topology.Voters
            || topology is { Engine: null, Voters: > 2, FaultTolerance: 0 }
            || topology.Nodes.Any(node => node.Condition != NodeConditions.Healthy);
        return degraded ? Severity.Warning : Severity.Healthy;
    }

    private static int Majority(int voters) => (voters / 2) + 1;
}
