using static Quorate.Common.Problems.Counts;

namespace Quorate.Gateway.Operations.Health;

/// <summary>Builds the evidence of alerts, and describes the rows of attached systems.</summary>
internal static class AlertFigures
{
    public static AlertFigure? Value(string name, double? value, string unit) =>
        value is null ? null : new(name, value, unit, null, null);

    public static AlertFigure? Text(string name, string? text) => text is null or "" ? null : new(name, null, null, text, null);

    public static AlertFigure? Time(string name, DateTimeOffset? time) => time is null ? null : new(name, null, null, null, time);

    public static AlertEvidence Of(DateTimeOffset at, params AlertFigure?[] figures) => new(at, [.. figures.OfType<AlertFigure>()]);

    public static AlertEvidence? OfRow(SystemRow? row, DateTimeOffset at) => row switch
    {
        { State: SystemStates.Unknown } => null,
        SystemQueue { Jobs: { } jobs } queue => Of(
            at,
            Value("failed", jobs.Failed, "jobs"),
            Value("ready", jobs.Ready, "jobs"),
            Value("overdue", jobs.Overdue is 0 ? null : jobs.Overdue, "jobs"),
            Time("overdue_since", jobs.OldestOverdueAt),
            Value("active", jobs.Active, "jobs"),
            Value("workers", jobs.Workers, "workers"),
            Time("oldest", queue.OldestAt)),
        SystemLag reader => Of(
            at,
            BehindOf(reader),
            LagOf(reader.TimeLag),
            Value("consumers", reader.Members, "consumers"),
            Value("pending", reader.Pending, reader.Unit),
            Value("lost", reader.Lost, reader.Unit),
            Text("position", PositionOf(reader))),
        SystemMember server => Of(
            at,
            Text("server", server.Name),
            Value("memory", server.Bytes, "bytes"),
            Value("limit", server.Statistics?.MaxMemoryBytes, "bytes"),
            Text("policy", server.Statistics?.EvictionPolicy),
            Value("clients", server.Statistics?.Clients, "clients")),
        _ => null,
    };

    /// <returns>Null if the row says no more than that the condition has ended.</returns>
    public static AlertEnding? EndingOf(SystemRow row) => row switch
    {
        SystemLag { Type: "group", Behind: 0, Members: 0 } =>
            new(AlertEndings.Skipped, "The group had no backlog any more, but no consumer was connected."),
        SystemLag reader => new(AlertEndings.Cleared, $"It was then {CountOf(reader)} behind."),
        SystemQueue { Jobs: { Overdue: > 0 and var overdue, Ready: { } ready } } => new(
            AlertEndings.Cleared, $"The queue then had {Many(ready, "ready job")} and {Many(overdue, "overdue job")}."),
        SystemQueue { Jobs: { Failed: { } failed, Ready: { } ready } } =>
            new(AlertEndings.Cleared, $"The queue then had {Many(failed, "failed job")} and {Many(ready, "ready job")}."),
        _ => null,
    };

    private static string CountOf(SystemLag reader) =>
        new Estimate(reader.Behind, reader.IsCountCapped).Qualifier + Many(reader.Behind, reader.Unit[..^1]);

    private static AlertFigure BehindOf(SystemLag reader) =>
        new("behind", reader.Behind, reader.Unit, null, null) { IsAtLeast = reader.IsCountCapped };

    private static AlertFigure? LagOf(Estimate lag) =>
        lag.IsUnknown ? null : new("lag", Math.Round(lag.Value), "seconds", null, null) { IsAtLeast = lag.IsAtLeast };

    /// <summary>The oldest pending entry of a stream, or the partition and the offset with the most unread records.</summary>
    private static string? PositionOf(SystemLag reader)
    {
        if (reader is not { Type: "group", Pending: null })
        {
            return reader.PendingEntries is [var oldest, ..] ? oldest.Id : null;
        }

        var worst = reader.Parts.MaxBy(part => part.End - part.Position);
        return worst is null ? null : FormattableString.Invariant($"{worst.Partition}:{worst.Position}");
    }
}
