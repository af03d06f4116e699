namespace Quorate.Dashboard.Model;

internal static class MapWords
{
    public static string? IfStopped(SystemMember row, Text text) => row.IfStopped switch
    {
        null => null,
        { NeedsUnmeasuredLinks: true } => text["Stop.UnmeasuredElection"],
        { Rejecting: { } rejecting } impact => Rejections(impact, rejecting, text),
        { Partitions: { } count } impact => text.Count($"Stop.{impact.Effect}", count),
        var impact => text.Word("Stop", impact.Effect),
    };

    /// <param name="cluster">Null for an attached system.</param>
    public static string Tolerance(IReadOnlyList<SystemMember> rows, Topology? cluster, Text text)
    {
        var known = rows.Where(row => row is { State: not SystemStates.Unknown, IsSilent: false }).ToList();
        var replicas = known.Count(row => row.Type == "replica");
        return (cluster?.FaultTolerance ?? known.Min(row => row.FaultTolerance)) switch
        {
            _ when cluster is { IsCutOff: true } => text["Map.ToleranceUnknown"],
            _ when cluster is { HasQuorum: false } => text.Word("UnknownReason", UnknownReasons.NoQuorum),
            _ when known is [] => text["Map.ToleranceUnknown"],
            > 0 and var count when IsAtMost(known, cluster) => text["Map.AtMostCanFail", count],
            { } count => Spares(count, text),
            _ when known.Exists(row => row.RejectsWrites is not null) => text.Word("SystemState", "rejects_writes"),
            _ when replicas > 0 => text.Count("Map.Replicas", replicas),
            _ => text["Map.ToleranceUnknown"],
        };
    }

    public static string Spares(int count, Text text) =>
        count == 0 ? text.Word("RowProblem", ProblemKinds.NoSpareVoter) : text["Map.CanFail", count];

    private static bool IsAtMost(List<SystemMember> rows, Topology? cluster) =>
        cluster?.IsToleranceAtMost ?? rows.Exists(row => row.IfStopped is { NeedsUnmeasuredLinks: true });

    /// <summary>Begins with all partitions that reject writes, and then lists each effect.</summary>
    private static string Rejections(StopImpact impact, int rejecting, Text text)
    {
        List<string> effects = impact.Effect == StopEffects.NoController ? [text["Stop.Part.no_controller"]] : [];
        Add("Stop.Part.offline", impact.Offline);
        Add("Stop.Part.below_min_in_sync", impact.BelowMinInSync);
        var total = text.Count(impact.IsAtLeast ? "Stop.RejectingAtLeast" : "Stop.Rejecting", rejecting);
        var whole = text["Scope.Because", total, string.Join(text["Quorum.Comma"], effects)];
        return impact.Elections is { } elections ? whole + text.Count("Stop.AlsoElections", elections) : whole;

        void Add(string key, int? count)
        {
            if (count is { } partitions)
            {
                effects.Add(text.Count(key, partitions));
            }
        }
    }
}
