using Quorate.Gateway.Metrics;
using Quorate.Gateway.Own;

namespace Quorate.Gateway.Health;

/// <summary>The list that a problem concerns.</summary>
/// <param name="Row">The id of the affected row; null if the problem concerns no single row.</param>
internal sealed record ProblemTarget(string Facet, string System, string? Row = null);

/// <summary>Maps health problems to rows, so that rows, headlines and badges report the same problems as the alerts.</summary>
internal static class ProblemTargets
{
    /// <summary>Every region of a process detects these problems, because they concern the links between regions or the process itself.</summary>
    public static bool IsShared(string kind) => kind is ProblemKinds.RegionAway or ProblemKinds.RegionBehind or ProblemKinds.DeletionsHeld
        or ProblemKinds.ConflictsOpen or ProblemKinds.ArchiveBehind or ProblemKinds.ChannelFailing;

    /// <returns>Null if the problem concerns none of the lists.</returns>
    public static ProblemTarget? Of(string kind, string? subject) => kind switch
    {
        ProblemKinds.NodeAway or ProblemKinds.NodeTooSmall or ProblemKinds.ClockOff or ProblemKinds.DiskFull or ProblemKinds.DiskLow or ProblemKinds.DiskSlow
            or ProblemKinds.QuotaFull or ProblemKinds.QuotaNear or ProblemKinds.LogUntrimmed => Own(SystemFacets.Members, subject),
        ProblemKinds.DoubleSigning or ProblemKinds.StateDiverged or ProblemKinds.MemberMissingVotes => Own(SystemFacets.Members, subject),
        ProblemKinds.NoQuorum or ProblemKinds.NoSpareVoter or ProblemKinds.LeadersLost => Own(SystemFacets.Leaders, OwnCluster.Log),
        ProblemKinds.ElectionVacant => Own(SystemFacets.Leaders),
        ProblemKinds.MemberSlashed or ProblemKinds.StakeUnweighted => Own(SystemFacets.Members),
        ProblemKinds.LockAwaited => Own(SystemFacets.Locks, subject),
        ProblemKinds.QueueFull or ProblemKinds.QueueAbandoned or ProblemKinds.QueueUnattended or ProblemKinds.QueueBehind or ProblemKinds.QueueGrowing
            or ProblemKinds.DeadLetters => Own(SystemFacets.Queues, subject),
        ProblemKinds.FollowerAway or ProblemKinds.FollowerBehind => Own(SystemFacets.Lag, $"{subject}/{OwnCluster.Documents}"),
        ProblemKinds.RegionAway or ProblemKinds.RegionBehind or ProblemKinds.DeletionsHeld => Own(SystemFacets.Lag),
        ProblemKinds.ConflictsOpen => Own(SystemFacets.Conflicts),
        ProblemKinds.SystemDegraded when subject!.Split('/') is [var system, SystemCauses.Evictions] => new(SystemFacets.Members, system),
        ProblemKinds.SystemDegraded => new(SystemFacets.Leaders, subject!.Split('/')[0]),
        ProblemKinds.SystemConflict => new(SystemFacets.Conflicts, subject!.Split('/')[0], subject),
        ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind => new(SystemFacets.Lag, subject!.Split('/')[0], subject),
        _ when ProblemKinds.IsOfJobs(kind) => new(SystemFacets.Queues, subject!.Split('/')[0], subject),
        ProblemKinds.Custom when subject?.Split(' ', 2) is [_, var text] && SeriesSelector.Parse(text) is { } series => Of(series),
        _ => null,
    };

    /// <summary>The row of the stream or topic that a stuck or lagging group reads; null for any other problem.</summary>
    public static string? SourceOf(HealthProblem problem) =>
        problem.Kind is ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind && problem.Subject?.Split('/') is [var system, _, .., var source]
            ? $"{system}/{Uri.UnescapeDataString(source)}"
            : null;

    /// <summary>Whether a problem of a whole region affects one of the links between regions.</summary>
    public static bool Affects(HealthProblem problem, SystemLag link) => problem.Kind switch
    {
        ProblemKinds.RegionAway => problem.Subject == link.Name || problem.Subject == link.Reads,
        ProblemKinds.RegionBehind => problem.Subject == link.Name && problem.Detail == link.Reads,
        _ => false,
    };

    private static ProblemTarget? Of(SeriesSelector series)
    {
        return (Label("system"), Label("reader"), Label("source")) switch
        {
            ({ } system, { } reader, { } source) => new(SystemFacets.Lag, system, $"{system}/{reader}/{Uri.EscapeDataString(source)}"),
            ({ } system, null, { } source) => new(Is("quorate_system_lock") ? SystemFacets.Locks : SystemFacets.Queues, system, $"{system}/{source}"),
            ({ } system, _, _) => new(SystemFacets.Members, system),
            _ when Label("queue") is not null && Is("quorate_queue") => Own(SystemFacets.Queues, Label("queue")),
            _ when Is("quorate_messages") => Own(SystemFacets.Queues),
            _ when Is("quorate_lock") => Own(SystemFacets.Locks, Label("lock")),
            _ when (Label("node") ?? Label("member")) is { } node => Own(SystemFacets.Members, node),
            _ when Is("quorate_has_quorum") || Is("quorate_fault_tolerance") || Is("quorate_consensus_") => Own(SystemFacets.Leaders, OwnCluster.Log),
            _ when Label("follower") is { } replica => Own(SystemFacets.Lag, $"{replica}/{OwnCluster.Documents}"),
            _ when Label("to") is { } to && Label("from") is { } origin => Own(SystemFacets.Lag, $"{to}/{Uri.EscapeDataString(origin)}"),
            _ when Is("sync_conflicts") || Is("conflicts_") => Own(SystemFacets.Conflicts),
            _ when Is("sync_") => Own(SystemFacets.Lag),
            _ => null,
        };

        string? Label(string name) => series.Labels.GetValueOrDefault(name);
        bool Is(string prefix) => series.Name.StartsWith(prefix, StringComparison.Ordinal);
    }

    private static ProblemTarget Own(string facet, string? name = null) => new(facet, SystemView.Own, name is null ? null : $"{SystemView.Own}/{name}");
}
