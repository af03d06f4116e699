namespace Quorate.Gateway.Operations.Evaluation;

/// <summary>The search and sort columns of one facet.</summary>
internal sealed class SystemsTable<TRow> : ITable<TRow>
    where TRow : SystemRow
{
    public static bool HasPrefix => false;

    public static IReadOnlyDictionary<string, Func<TRow, long?>> Figures { get; } = new (string Name, Delegate Of)[]
    {
        ("state", long? (SystemRow row) => FacetState.Weight(TopicLeaders.TopicOf(row) ?? row)),
        ("bytes", long? (SystemMember row) => row.Bytes),
        ("term", long? (SystemMember row) => row.Node?.Term),
        ("commit", long? (SystemMember row) => row.Node?.CommitIndex),
        ("applied", long? (SystemMember row) => row.Node?.AppliedIndex),
        ("lag", long? (SystemMember row) => row.Node?.LagEntries),
        ("contact", long? (SystemMember row) => Thousandths(row.Node?.LastContactMs)),
        ("fsync", long? (SystemMember row) => Thousandths(row.Node?.FsyncP99Ms)),
        ("uptime", long? (SystemMember row) => row.Node?.UptimeMs),
        ("inSync", long? (SystemLeader row) => (TopicLeaders.TopicOf(row) ?? row).InSyncCount),
        ("lastChange", long? (SystemLeader row) => (TopicLeaders.TopicOf(row) ?? row).LastChange?.At.UtcTicks),
        ("waiters", long? (SystemLock row) => row.Waiters),
        ("expiresAt", long? (SystemLock row) => row.ExpiresAt?.UtcTicks),
        ("heldSince", long? (SystemLock row) => row.Lock?.Holders.Min(holder => (long?)holder.AcquiredAt.UtcTicks)),
        ("fencingToken", long? (SystemLock row) => row.Lock?.FencingToken),
        ("longestWaitMs", long? (SystemLock row) => DateTimeOffset.MaxValue.UtcTicks - row.WaitingSince?.UtcTicks),
        ("depth", long? (SystemQueue row) => row.Depth),
        ("oldestAt", long? (SystemQueue row) => row.OldestAt?.UtcTicks),
        ("oldestUnreadAt", long? (SystemQueue row) => row.WaitingSince?.UtcTicks),
        ("ready", long? (SystemQueue row) => row.Waiting),
        ("delayed", long? (SystemQueue row) => row.Queue?.Delayed ?? row.Jobs?.Delayed),
        ("inFlight", long? (SystemQueue row) => row.Queue?.InFlight ?? row.Jobs?.Active),
        ("dead", long? (SystemQueue row) => row.Queue?.Dead ?? row.Jobs?.Failed),
        ("paused", long? (SystemQueue row) => (row.Jobs?.IsPaused ?? row.Queue?.IsPaused) is { } isPaused ? Convert.ToInt64(isPaused) : null),
        ("enqueued", long? (SystemQueue row) => Thousandths(row.InPerSecond)),
        ("acked", long? (SystemQueue row) => Thousandths(row.OutPerSecond)),
        ("growth", long? (SystemQueue row) => Thousandths(row.Trend?.GrowthPerSecond)),
        ("growth", long? (SystemLag row) => Thousandths(row.Trend?.GrowthPerSecond)),
        ("behind", long? (SystemLag row) => row.Behind),
        ("behindSeconds", long? (SystemLag row) => Thousandths(row.BehindSeconds)),
        ("dormantSince", long? (SystemQueue row) => row.Dormant?.Since.UtcTicks),
        ("dormantSince", long? (SystemLag row) => row.Dormant?.Since.UtcTicks),
        ("pending", long? (SystemLag row) => row.Pending),
        ("lastReadAt", long? (SystemLag row) => row.LastReadAt?.UtcTicks),
    }.Where(figure => figure.Of is Func<TRow, long?>).ToDictionary(figure => figure.Name, figure => (Func<TRow, long?>)figure.Of);

    public static string NameOf(TRow item) => FacetState.KeyOf(item);

    /// <summary>The own cluster's name matches only as a whole. Otherwise a search for "rate" would match all of its rows.</summary>
    /// <remarks>So does the console's word for the state.</remarks>
    public static bool MatchesWhole(TRow item, string search) =>
        search.Equals(item.System, StringComparison.OrdinalIgnoreCase)
        || search.Equals(StateWords.Of(item), StringComparison.OrdinalIgnoreCase);

    public static IEnumerable<string?> TextsOf(TRow item) =>
    [
        item.Name, item.System == SystemView.Own ? null : item.System, item.State, .. item.Problems ?? [],
        item.IsDormant ? "dormant" : null, .. (SystemRow)item switch
        {
            SystemLeader { Topic: not null } topic => [.. TopicLeaders.PartsOf(topic).SelectMany(SystemsTable<SystemLeader>.TextsOf)],
            SystemLag lag => [lag.Reads, .. lag.Consumers?.Select(consumer => consumer.Name) ?? []],
            SystemLeader leader => [leader.Leader, .. leader.Election?.Waiting ?? []],
            SystemLock held =>
            [
                .. held.Holders, held.FirstWaiter, .. held.Lock?.Waiters.Select(waiter => waiter.Owner) ?? [],
                held.Deadlock is null ? null : "deadlock",
            ],
            SystemQueue { Queue: { } queue } => [.. queue.Consumers.Select(consumer => consumer.Name)],
            SystemQueue { Jobs: { } jobs } => [jobs.Library, jobs.IsPaused == true ? "paused" : null],
            _ => (string?[])[],
        },
    ];

    private static long? Thousandths(double? value) => (long?)(value * 1000);
}
