using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Server.Platform.Hosting;

/// <summary>The place of one store in the table of gateway records.</summary>
/// <param name="MaxBytes">For all of its records, as <see cref="GatewayRecordTable.SizeOf"/> counts them.</param>
/// <param name="Leaves">The bytes of the table that must remain free after the store has grown.</param>
/// <param name="IsEvictable">
/// Whether its oldest records are deleted to make room. Otherwise its write is refused.
/// </param>
internal sealed record RecordLimit(string Prefix, long MaxBytes, long Leaves, bool IsEvictable = false)
{
    /// <summary>What users call the records, if their requests can exceed <see cref="MaxBytes"/>.</summary>
    public string? Noun { get; init; }
}

/// <summary>
/// Shares the table of gateway records among its stores. The ordinary stores together leave a quarter of it free for
/// alerts, silences, systems and channels. When they compete for the rest, the oldest evictable records are deleted.
/// </summary>
/// <remarks>
/// Sizes come from the mirror, so concurrent writes can exceed a limit by their own size. The table's bound is exact.
/// </remarks>
internal static class RecordBudget
{
    public const long Reserve = GatewayRecordTable.MaxBytes / 4;

    private const long Unlimited = GatewayRecordTable.MaxBytes;
    private const long KiB = 1024;

    /// <summary>What the ordinary stores leave free when alerts have taken most of the reserve.</summary>
    private const long LeastFree = 192 * KiB;

    // The numbers of these records are bounded, so they need no limit.
    public static readonly RecordLimit Systems = new("system/", Unlimited, Leaves: 0);
    public static readonly RecordLimit Channels = new("channel/", Unlimited, Leaves: 0);
    public static readonly RecordLimit PayloadPolicies = new("system-payloads/", Unlimited, Leaves: 0);
    public static readonly RecordLimit Heartbeats = new("gateway/", Unlimited, Leaves: 0);
    public static readonly RecordLimit LastResolved = new("resolved", Unlimited, Leaves: 0);
    public static readonly RecordLimit LastBackup = new("backup", Unlimited, Leaves: 0);
    public static readonly RecordLimit BackupDownloads = new("downloaded-backup/", Unlimited, Leaves: 0);

    // A flood of alerts leaves room for silences, and both leave room for systems and channels.
    public static readonly RecordLimit Silences = new("silence/", 512 * KiB, Leaves: 128 * KiB) { Noun = "silences" };
    public static readonly RecordLimit Alerts = new("alert/", Unlimited, Leaves: 256 * KiB);

    public static readonly RecordLimit Rules = new("rule/", Unlimited, Reserve);
    public static readonly RecordLimit RuleOverrides = new("rule-override/", 384 * KiB, Reserve) { Noun = "overrides" };
    public static readonly RecordLimit Views = new("view/", Unlimited, Reserve);
    public static readonly RecordLimit Leases = new("consume/", 1536 * KiB, Reserve);
    public static readonly RecordLimit Incidents = new("incident/", 1024 * KiB, Reserve);
    public static readonly RecordLimit Schedules = new("reader-schedules/", 160 * KiB, Reserve);
    public static readonly RecordLimit ProblemNotes = new("problem-notes/", 640 * KiB, Reserve);
    public static readonly RecordLimit Gateways = new("gateway-member/", 128 * KiB, Reserve);
    public static readonly RecordLimit Reach = new("reach/", 128 * KiB, Reserve);

    // A lost sign-out would make its session valid again.
    public static readonly RecordLimit EndedSessions = new("signed-out/", 512 * KiB, Reserve);

    // A lost checkpoint could replay a record twice, so old ones stay.
    public static readonly RecordLimit ReplayCheckpoints = new("replay/", Unlimited, Reserve);

    public static readonly RecordLimit OffsetChanges = new("offset-changes/", 768 * KiB, Reserve, IsEvictable: true);
    public static readonly RecordLimit KnownKeys = new("system-keys/", 576 * KiB, Reserve, IsEvictable: true);
    public static readonly RecordLimit Observations = new("observed/", 512 * KiB, Reserve, IsEvictable: true);
    public static readonly RecordLimit JobPreviews = new("job-preview/", 384 * KiB, Reserve, IsEvictable: true);
    public static readonly RecordLimit JobOperations = new("job-operation/", 192 * KiB, Reserve, IsEvictable: true);

    public static readonly RecordLimit[] All =
    [
        Systems, Channels, PayloadPolicies, Heartbeats, LastResolved, LastBackup, Silences, Alerts, Rules, Views,
        Leases, ProblemNotes, Gateways, Observations, EndedSessions, RuleOverrides, BackupDownloads,
        Incidents, Schedules, Reach, ReplayCheckpoints, OffsetChanges, KnownKeys, JobPreviews, JobOperations,
    ];

    /// <summary>The error of a write that does not fit into the table.</summary>
    public static ProblemResult TableFull() => new(
        ApiProblems.LimitReached,
        $"Alerts, rules, silences, channels, views and systems share {GatewayRecordTable.MaxBytes >> 20} MiB, "
            + "and the part that this record may use is full. Delete some.");

    /// <summary>Evicts what a user's write needs.</summary>
    /// <exception cref="RefusedRequestException">The write does not fit. The error names the limit.</exception>
    public static async Task RequireRoomAsync(ClusterClient cluster, GatewayRecordPut put, CancellationToken cancel)
    {
        if (await TryMakeRoomAsync(cluster, put, cancel))
        {
            return;
        }

        var limit = LimitOf(put.Name);
        var others = cluster.Peek(state =>
            state.GatewayRecords.Range(limit.Prefix).Where(each => each.Name != put.Name).Sum(SizeOf));
        if (limit.Noun is null || others + GatewayRecordTable.SizeOf(put.Name, put.Value.Length) <= limit.MaxBytes)
        {
            throw new RefusedRequestException(TableFull());
        }

        var detail = $"The {limit.Noun} can have at most {limit.MaxBytes / KiB} KiB together. Delete some.";
        throw new RefusedRequestException(new(ApiProblems.LimitReached, detail));
    }

    /// <summary>Evicts what a write needs.</summary>
    /// <returns>False if the write does not fit. Nothing is evicted then.</returns>
    public static Task<bool> TryMakeRoomAsync(ClusterClient cluster, GatewayRecordPut put, CancellationToken cancel)
    {
        if (put.Value.IsEmpty)
        {
            return Task.FromResult(true);
        }

        return TryMakeRoomAsync(cluster, LimitOf(put.Name), put.Name, put.Value.Length, cancel);
    }

    /// <inheritdoc cref="TryMakeRoomAsync(ClusterClient, GatewayRecordPut, CancellationToken)"/>
    public static async Task<bool> TryMakeRoomAsync(
        ClusterClient cluster, RecordLimit limit, string name, int length, CancellationToken cancel)
    {
        var victims = cluster.Peek(state => VictimsOf(state.GatewayRecords, limit, name, length));
        if (victims is null)
        {
            return false;
        }

        var deletions = victims.Select(record => new GatewayRecordPut(record.Name, default, record.Revision));
        await Task.WhenAll(deletions.Select(deletion => cluster.ExecuteAsync(deletion, WriteOptions.None, cancel)));
        return true;
    }

    /// <returns>The records to delete before a write; null if it cannot fit.</returns>
    private static List<GatewayRecord>? VictimsOf(GatewayRecordTable table, RecordLimit limit, string name, int length)
    {
        var growth = GatewayRecordTable.SizeOf(name, length);
        if (table.Get(name) is { } replaced)
        {
            growth -= SizeOf(replaced);
        }

        if (growth <= 0)
        {
            return [];
        }

        List<GatewayRecord> victims = [];
        if (limit.MaxBytes < Unlimited)
        {
            var excess = table.Range(limit.Prefix).Sum(SizeOf) + growth - limit.MaxBytes;
            if (excess > 0 && !limit.IsEvictable)
            {
                return null;
            }

            // The newest record is kept even if it alone exceeds the limit.
            TakeOldest(table.Range(limit.Prefix), excess);
        }

        var free = GatewayRecordTable.MaxBytes - table.Bytes + victims.Sum(SizeOf) - growth;
        var shortage = limit.Leaves - free;
        if (shortage > 0 && limit.Leaves == Reserve)
        {
            // The reserve includes what its stores already use. A flood of alerts must not block a change of their
            // rule.
            var used = All.Where(each => each.Leaves < Reserve).SelectMany(each => table.Range(each.Prefix)).Sum(
                SizeOf);
            shortage = Math.Max(shortage - used, LeastFree - free);
        }

        var evictable = All.Where(each => each.IsEvictable).SelectMany(each => table.Range(each.Prefix));
        if (!TakeOldest(evictable.Except(victims), shortage))
        {
            return null;
        }

        return victims;

        bool TakeOldest(IEnumerable<GatewayRecord> records, long bytes)
        {
            if (bytes <= 0)
            {
                return true;
            }

            foreach (var record in records.Where(each => each.Name != name).OrderBy(each => each.Revision).ToList())
            {
                victims.Add(record);
                bytes -= SizeOf(record);
                if (bytes <= 0)
                {
                    return true;
                }
            }

            return false;
        }
    }

    private static RecordLimit LimitOf(string name) =>
        All.First(each => name.StartsWith(each.Prefix, StringComparison.Ordinal));

    private static long SizeOf(GatewayRecord record) => GatewayRecordTable.SizeOf(record.Name, record.Value.Length);
}
