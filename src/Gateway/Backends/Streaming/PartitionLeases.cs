using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Streaming;

/// <param name="Taken">The leased partitions.</param>
/// <param name="Lost">The offsets that the group had reached in an earlier topic of this name.</param>
/// <param name="Reached">The offsets that the group has acknowledged, or was seen to have committed.</param>
/// <param name="Served">The partitions that have had their turn. They wait while another partition has records.</param>
internal sealed record GroupState(
    int[] Taken, List<OffsetJump> Lost, Dictionary<int, long> Reached, int[] Served, bool NeedsRenewal)
{
    /// <summary>The oldest offsets of the partitions without a commit, when the group first read them.</summary>
    public Dictionary<int, long> Starts { get; init; } = [];
}

/// <param name="Epochs">The leader epochs of the offsets after the batch.</param>
internal sealed record LeasedBatch(Dictionary<int, long> Epochs, TimeSpan Age);

/// <summary>The unacknowledged batches of one group and topic, in the replicated state. A partition belongs to at most one batch at a time.</summary>
internal sealed class PartitionLeases(ClusterClient cluster, TimeProvider time, string system, string topic, string group)
{
    private const int MaxConflicts = 100;

    /// <summary>Of one account. All accounts share it as in <see cref="AccountShares"/>.</summary>
    private static readonly long MaxBytes = RecordBudget.Leases.MaxBytes / AccountShares.CapacityFactor;
    private static readonly string Prefix = RecordBudget.Leases.Prefix;

    /// <summary>
    /// A record of one batch. The budget is asked for it before the batch is read, and never at its release.
    /// </summary>
    private const int TypicalBytes = 1024;
    private const int RecordOverhead = 256;

    /// <summary>
    /// A revoked lease is kept for a while, because the offsets alone do not distinguish a late acknowledgement from a repeated
    /// one.
    /// </summary>
    private const string RevokedMark = "-";
    private const int MaxRevoked = 8;

    /// <summary>The id of an entry that leases nothing. It has the offsets that the group has reached, and the turns.</summary>
    private const string Bookmark = "last";

    private static readonly TimeSpan RevokedMemory = TimeSpan.FromHours(1);
    private static readonly TimeSpan OptionalWrite = TimeSpan.FromSeconds(1);

    private readonly string _name = Prefix + Hash($"{system}/{topic}/{group}");

    public string Topic => topic;

    public string Group => group;

    public async Task<GroupState> ReadStateAsync(string? logId, CancellationToken cancel)
    {
        var leases = LeasesOf(await ReadAsync(cancel));
        var lost = leases.Where(lease => !lease.IsOn(logId))
            .SelectMany(lease => lease.Offsets().Select(end => new OffsetJump(end.Key, end.Value, 0)))
            .DistinctBy(jump => jump.Partition).ToList();
        int[] taken = [.. leases.Where(lease => Holds(lease, logId)).SelectMany(lease => lease.Partitions)];
        var bookmark = BookmarkOf(leases, logId);

        // A partition whose batches keep expiring is leased at nearly every regular renewal.
        var hasExpired = leases.Any(lease => lease.Id != Bookmark && !lease.IsRevoked() && !IsLive(lease));
        var isDue = hasExpired || (time.GetUtcNow() - bookmark.At).Duration() >= GroupCommits.RenewalInterval;

        // The lease of a renewal would discard the report of an earlier topic.
        return new(taken, lost, bookmark.Offsets(), bookmark.Served ?? [], NeedsRenewal: isDue && lost is [])
        {
            Starts = bookmark.Starts ?? [],
        };
    }

    /// <summary>An expired lease counts until the group's next batch or renewal is leased. It is then revoked.</summary>
    /// <returns>Null if the batch is not leased.</returns>
    public async Task<(LeasedBatch? Batch, bool IsRevoked)> FindAsync(string receipt, CancellationToken cancel)
    {
        var leases = LeasesOf(await ReadAsync(cancel));
        var found = Array.Find(leases, lease => lease.Id == Hash(receipt));
        var isRevoked = Array.Exists(leases, lease => lease.Id == RevokedMark + Hash(receipt));
        var age = found?.At > DateTimeOffset.MinValue ? time.GetUtcNow() - found.At : TimeSpan.Zero;
        return (found is null ? null : new(found.Epochs ?? [], age), isRevoked);
    }

    /// <summary>The bookmark of a stream's group, which needs no leases. Null if none is recorded.</summary>
    public StreamBookmark? ReadStream() => cluster.Peek(state => state.GatewayRecords.Get(_name)) is { } record
        ? BookmarkOf(LeasesOf(record), logId: null).Stream ?? new()
        : null;

    /// <summary>Consuming a stream needs no quorum, so this write is optional, and the caller waits only briefly.</summary>
    public async Task TryWriteAsync(StreamBookmark bookmark)
    {
        try
        {
            if (cluster.IsCurrent())
            {
                await WriteAsync().WaitAsync(cluster.Deadlines.Of(OptionalWrite), RealTime.Clock);
            }
        }
        catch (Exception error) when (error
            is NoQuorumException or OverloadedException or DiskFullException or RefusedRequestException or TimeoutException)
        {
            // The next acknowledgement writes it again.
        }

        async Task WriteAsync()
        {
            if (ReadStream() is null)
            {
                await RequireSpaceAsync(owner: null);
            }

            await PutAsync(_name, [BookmarkOf([], null) with { Stream = bookmark }], expected: -1);
        }
    }

    /// <inheritdoc cref="GroupState.Starts"/>
    public async Task NoteStartsAsync(string? logId, Dictionary<int, long> starts, string? owner)
    {
        await RequireSpaceAsync(owner);
        await ReleaseAsync(receipt: "", logId, bookmark => (bookmark with { Starts = starts, Owner = owner }).With([]));
    }

    /// <param name="ends">The position after the batch.</param>
    /// <param name="state">Has the new turns and starts; null keeps them.</param>
    /// <returns>False if another batch has one of the partitions.</returns>
    public async Task<bool> TryTakeAsync(
        string receipt, string? logId, LogPosition ends, TimeSpan duration, string? owner, GroupState? state = null)
    {
        await RequireSpaceAsync(owner);
        var taken = new Lease(Hash(receipt), [.. ends.Offsets.Keys], time.GetUtcNow() + duration, owner)
        {
            LogId = logId,
            Ends = [.. ends.Offsets.Values],
            Epochs = ends.Epochs,
            At = time.GetUtcNow(),
        };
        return await ChangeAsync(leases =>
        {
            if (leases.Any(lease => Holds(lease, logId) && lease.Partitions.Any(ends.Offsets.ContainsKey)))
            {
                return null;
            }

            var bookmark = BookmarkOf(leases, logId) with { Owner = owner };
            bookmark = state is null ? bookmark : bookmark with { Served = state.Served, Starts = state.Starts };
            var others = Revoke(leases.Where(lease => lease.Id != Bookmark), lease => !Holds(lease, logId));
            return [.. others, taken, bookmark];
        });
    }

    /// <summary>Frees the partitions, and records the offsets that were committed.</summary>
    public Task ReleaseAsync(string receipt, string? logId, Dictionary<int, long> committed) =>
        ReleaseAsync(receipt, logId, bookmark => bookmark.With(committed));

    /// <summary>A commit that has moved back does not replace the known offset, so that the next batch reports it.</summary>
    public Task EndRenewalAsync(string id, string? logId, Dictionary<int, long> commits) => ReleaseAsync(id, logId, bookmark =>
    {
        var known = bookmark.Offsets();
        return bookmark.With(commits.Where(each => each.Value > known.At(each.Key))) with { At = time.GetUtcNow() };
    });

    /// <summary>Frees the partitions of a batch that was not committed.</summary>
    public Task RevokeAsync(string receipt) => ChangeAsync(leases => Revoke(leases, lease => lease.Id == Hash(receipt)));

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);

    private static Lease[] LeasesOf(GatewayRecord? record) => record is null ? [] : JsonSerializer.Deserialize<Lease[]>(record.Value.Span)!;

    private static RefusedRequestException Full() => new(ApiProblems.Overload("Too many batches are unacknowledged."));

    private static Lease BookmarkOf(Lease[] leases, string? logId) =>
        Array.Find(leases, lease => lease.Id == Bookmark && lease.IsOn(logId))
        ?? new(Bookmark, [], DateTimeOffset.MinValue, null) { LogId = logId };

    private Task<bool> ReleaseAsync(string receipt, string? logId, Func<Lease, Lease> update) => ChangeAsync(leases =>
        [.. leases.Where(lease => lease.Id != Hash(receipt) && lease.Id != Bookmark), update(BookmarkOf(leases, logId))]);

    private bool IsLive(Lease lease) => lease.ExpiresAt > time.GetUtcNow();

    private bool Holds(Lease lease, string? logId) => !lease.IsRevoked() && IsLive(lease) && lease.IsOn(logId);

    private Lease[] Revoke(IEnumerable<Lease> leases, Func<Lease, bool> isRevoked)
    {
        var now = time.GetUtcNow();
        var byState = leases.Select(
            lease => !lease.IsRevoked() && isRevoked(lease) ? new(RevokedMark + lease.Id, [], now, lease.Owner) : lease)
            .ToLookup(lease => lease.IsRevoked());
        return [.. byState[true].Where(lease => now - lease.ExpiresAt < RevokedMemory).TakeLast(MaxRevoked), .. byState[false]];
    }

    private Task<GatewayRecord?> ReadAsync(CancellationToken cancel) => cluster.ReadAsync(state => state.GatewayRecords.Get(_name), cancel);

    private Task<CommandResult> PutAsync(string name, Lease[] leases, long expected) => cluster.ExecuteAsync(
        new GatewayRecordPut(name, leases.Length == 0 ? [] : JsonSerializer.SerializeToUtf8Bytes(leases), expected), WriteOptions.None, CancellationToken.None);

    /// <param name="change">Returns null to leave the leases unchanged.</param>
    private async Task<bool> ChangeAsync(Func<Lease[], Lease[]?> change)
    {
        for (var conflicts = 0; conflicts < MaxConflicts; conflicts++)
        {
            var record = await ReadAsync(CancellationToken.None);
            if (change(LeasesOf(record)) is not { } changed)
            {
                return false;
            }

            if (await PutAsync(_name, changed, record?.Revision ?? 0) is not GatewayRecordRefused { IsFull: false } and var result)
            {
                return result is CommandResult.Done ? true : throw Full();
            }
        }

        throw Full();
    }

    /// <summary>Once the limit is reached, deletes the older half of the records that have no batch in flight.</summary>
    private async Task RequireSpaceAsync(string? owner)
    {
        var all = cluster.Peek(state => state.GatewayRecords.Range(Prefix).ToList());
        var used = all.Sum(SizeOf);
        var fits = await RecordBudget.TryMakeRoomAsync(
            cluster, RecordBudget.Leases, _name, TypicalBytes, CancellationToken.None);
        if (fits && used < MaxBytes)
        {
            return;
        }

        var abandoned = all.FindAll(record => !LeasesOf(record).Any(IsLive));
        var held = all.Where(record => LeasesOf(record).Any(lease => lease.Owner == owner)).Sum(SizeOf);
        var hasUsedShare = held >= RecordBudget.Leases.MaxBytes - used;
        if (abandoned is [] && (hasUsedShare || !fits))
        {
            throw Full();
        }

        var oldest = abandoned.OrderBy(record => record.Revision).Take((abandoned.Count + 1) / 2);
        await Task.WhenAll(oldest.Select(record => PutAsync(record.Name, [], record.Revision)));

        static int SizeOf(GatewayRecord record) => record.Value.Length + RecordOverhead;
    }

    /// <param name="Id">The hash of the receipt, so a caller cannot change the offsets in a receipt.</param>
    private sealed record Lease(string Id, int[] Partitions, DateTimeOffset ExpiresAt, string? Owner)
    {
        /// <summary>Null if the log has no identity, and in leases of release 0.3.0.</summary>
        public string? LogId { get; init; }

        /// <summary>The offset after the batch in each of the partitions.</summary>
        public long[]? Ends { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public Dictionary<int, long>? Epochs { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int[]? Served { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public Dictionary<int, long>? Starts { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public StreamBookmark? Stream { get; init; }

        /// <summary>When a batch was leased, or when the bookmark's commits were last renewed.</summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public DateTimeOffset At { get; init; }

        public Dictionary<int, long> Offsets() => Partitions.Zip(Ends ?? []).ToDictionary();

        public Lease With(IEnumerable<KeyValuePair<int, long>> offsets)
        {
            var all = offsets.UnionBy(Offsets(), each => each.Key).ToDictionary();
            var starts = Starts?.ExceptBy(all.Keys, each => each.Key).ToDictionary();
            return this with { Partitions = [.. all.Keys], Ends = [.. all.Values], Starts = starts?.Count > 0 ? starts : null };
        }

        public bool IsOn(string? logId) => LogId is null || LogId == logId;

        public bool IsRevoked() => Id.StartsWith(RevokedMark, StringComparison.Ordinal);
    }
}
