namespace Quorate.Dashboard.Model;

/// <summary>The one sentence that says whether to worry.</summary>
public sealed record QuorumSentence(Severity Severity, string Sentence)
{
    public static QuorumSentence Of(Topology? topology, Text text, Clock clock)
    {
        if (topology is null)
        {
            return new QuorumSentence(Severity.Unknown, text["Quorum.Unknown"]);
        }

        if (topology.Consortium is { } consortium)
        {
            return ConsensusWords.Sentence(consortium, text);
        }

        if (!topology.HasQuorum)
        {
            return WithoutQuorum(topology, text);
        }

        var voters = text["Quorum.Voters", topology.HealthyVoters, topology.Voters];
        var tolerance = topology.FaultTolerance == 0 ? text["Quorum.NoTolerance"] : text.Count("Quorum.Survives", topology.FaultTolerance);
        var leader = topology.LeaderSince is { } since
            ? text["Quorum.LeaderSince", topology.Leader, clock.Minute(since)]
            : text["Quorum.Leader", topology.Leader];
        var sentence = string.Join(text["Quorum.Comma"], voters, tolerance, leader, text["Quorum.Term", Format.Number(topology.Term)]);
        return new QuorumSentence(SeverityOf(topology), sentence);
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
        return new QuorumSentence(severity, string.Join(text["Quorum.Comma"], parts));

        string Names(Func<RegionRow, bool> which) => string.Join(text["Quorum.Comma"], rows.Where(which).Select(row => row.Id));
    }

    /// <summary>A quorum alone does not make writes work. Only a lost quorum is worse than a full quota or disk.</summary>
    public QuorumSentence With(ProblemsView? problems, Text text) =>
        Severity != Severity.Critical && problems?.Counts.FirstOrDefault(count => count.Kind is ProblemKinds.QuotaFull or ProblemKinds.DiskFull) is { } full
            ? new(Severity.Critical, full.Kind == ProblemKinds.QuotaFull ? text["Quorum.QuotaFull"] : text["Quorum.DiskFull"])
            : this;

    private static QuorumSentence WithoutQuorum(Topology topology, Text text)
    {
        var counting = VoterGroups.Counting(topology).Count;
        var voters = text["Quorum.Counting", counting, topology.Voters];
        var missing = Majority(topology.Voters) - counting;
        var need = missing > 0 ? text.Count("Quorum.Need", missing) : text["Quorum.Electing"];
        var sentence = string.Join(text["Quorum.Comma"], text["Quorum.None"], voters, need, text["Quorum.Term", Format.Number(topology.Term)]);
        return new QuorumSentence(Severity.Critical, sentence);
    }

    /// <summary>A cluster of one never survives a failure, so that alone is no reason to warn.</summary>
    private static Severity SeverityOf(Topology topology)
    {
        var degraded = topology.HealthyVoters < topology.Voters
            || topology.Nodes.Any(node => node.Health != NodeHealths.Healthy);
        return degraded ? Severity.Warning : Severity.Healthy;
    }

    private static int Majority(int voters) => (voters / 2) + 1;
}
