using System.Collections.Concurrent;
using System.Security.Cryptography;
using Quorate.Gateway.Backends.Upgrades;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Backends.Adapters;

/// <summary>A change of a group's offsets in one topic or stream.</summary>
/// <param name="Log">Identifies the topic's incarnation; null if the system does not report it.</param>
/// <param name="Before">By partition. A partition that had no offset is absent.</param>
/// <param name="After">By partition. A deleted offset is absent.</param>
internal sealed record OffsetChange(DateTimeOffset At, string? Log, Dictionary<int, string> Before, Dictionary<int, string> After)
{
    /// <summary>The system's address at the time. Null in records of version 0.4.0.</summary>
    public string? Address { get; init; }

    /// <summary>The leader epochs of <see cref="Before"/>.</summary>
    public Dictionary<int, long>? Epochs { get; init; }

    /// <summary>For a deletion: the partitions that had no offset to delete.</summary>
    public int[]? Uncommitted { get; init; }

    /// <summary>When a consumer without membership was last seen to commit. The change itself hides that commit.</summary>
    public DateTimeOffset? CommittedAt { get; init; }

    /// <summary>The counter <c>entries-read</c> of a stream's group before the change.</summary>
    public long? EntriesRead { get; init; }

    /// <summary>
    /// In a stored record, which is the last change or undo: the changes that can be undone, newest first.
    /// </summary>
    public List<OffsetChange>? Undoable { get; init; }

    public IEnumerable<int> Partitions() => Before.Keys.Union(After.Keys).Union(Uncommitted ?? []).Order();

    public bool HasEffect() => Before.Count != After.Count || Before.Except(After).Any();

    public OffsetChange Only(HashSet<int> partitions) => this with
    {
        Before = Before.Where(each => partitions.Contains(each.Key)).ToDictionary(),
        After = After.Where(each => partitions.Contains(each.Key)).ToDictionary(),
        Uncommitted = Uncommitted?.Where(partitions.Contains).ToArray(),
    };
}

/// <summary>
/// Keeps the recent changes of each group and topic in the replicated state, so that any gateway can undo them in turn.
/// </summary>
/// <param name="unsaved">The records that the cluster has not accepted.</param>
internal sealed class OffsetHistory(ClusterClient cluster, SystemView system, ConcurrentDictionary<string, OffsetChange> unsaved)
{
    private const int MaxUnsaved = 100;
    private const int MaxChanges = 10;

    /// <summary>Earlier changes are dropped once a record has this many partitions.</summary>
    private const int MaxPartitions = 5000;
    private const int MaxConflicts = 5;

    private static readonly SharedRecords<OffsetChange> Records = new(RecordBudget.OffsetChanges);

    /// <summary>What the preview of a change says about undoing it.</summary>
    public string Notice => cluster.IsCurrent()
        ? "The current offsets are recorded, so this change can be undone."
        : "Quorate has no quorum, so only this gateway can undo this change, and only until it restarts.";

    /// <summary>The last change or undo, with the changes that can be undone. Null if there is none.</summary>
    public async Task<OffsetChange?> FindAsync(string group, string topic)
    {
        // Another gateway may have made a change a moment ago. Without a quorum, the result is what this gateway knows.
        await cluster.TryCatchUpAsync();
        return Find(group, topic);
    }

    /// <summary>Selects the change that an undo reverts, and says what its preview must add.</summary>
    /// <param name="partition">Null for the last change of any partition.</param>
    /// <exception cref="RefusedRequestException">No change is recorded.</exception>
    public (OffsetChange Undone, List<string> Notes) RequireUndoable(OffsetChange? last, string group, string topic, int? partition)
    {
        var changes = last?.Undoable!.FindAll(change => partition is null || change.Partitions().Contains(partition.Value)) ?? [];
        if (changes is [])
        {
            var where = partition is null ? $"'{topic}'" : $"partition {partition} of '{topic}'";
            throw Plan.Refuse($"No change of the offsets of '{group}' in {where} is left to undo.");
        }

        List<string> notes = [];
        if (changes[0] is { Address: { } address } && address != system.Address)
        {
            notes.Add($"The change was made while the system had the address {address}.");
        }

        if (changes.Count > 1)
        {
            var at = OffsetRequests.TextOf(changes[0].At);
            notes.Add($"This undoes only the change at {at}. Earlier changes to undo: {changes.Count - 1}.");
        }

        return (changes[0], notes);
    }

    /// <summary>Records changes before they are applied, because a request that times out may still take effect.</summary>
    /// <param name="changes">By topic.</param>
    public async Task ApplyAsync(string group, Dictionary<string, OffsetChange> changes, Func<Task> apply)
    {
        // A repeated reset must not need an undo of its own.
        var effective = changes.Where(each => each.Value.HasEffect())
            .ToDictionary(each => each.Key, each => each.Value with { Address = system.Address });
        await Task.WhenAll(effective.Select(each => SaveAsync(group, each.Key, each.Value, earlier => [each.Value, .. earlier])));
        try
        {
            await apply();
        }
        catch (Exception error) when (error is RefusedRequestException or SystemFailure { Gap.IsDenied: true })
        {
            await Task.WhenAll(effective.Select(each => RemoveAsync(group, each.Key, each.Value, each.Value with { After = [] })));
            throw;
        }
    }

    /// <summary>Whether a change of the group's offsets in the topic is recorded.</summary>
    public bool Has(string group, string topic) => Find(group, topic) is not null;

    /// <summary>Whether the last recorded change has set or replaced this offset.</summary>
    /// <remarks>A slow poll can read the offset of a reset, and finish after that reset has been undone.</remarks>
    public bool Explains(string group, string topic, int partition, string? offset)
    {
        if (offset is null || Find(group, topic) is not { } last)
        {
            return false;
        }

        return last.After.GetValueOrDefault(partition) == offset || last.Before.GetValueOrDefault(partition) == offset;
    }

    /// <summary>Forgets a change only after its undo has succeeded, so that a failed undo can be repeated.</summary>
    /// <param name="undone">The part of a change that is undone.</param>
    public async Task UndoAsync(string group, string topic, OffsetChange undone, OffsetChange undo, Func<Task> apply)
    {
        await apply();
        await RemoveAsync(group, topic, undone, undo);
    }

    public static string HashOf(params string[] parts) =>
        Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(parts)), 0, 16);

    private static List<OffsetChange> Bounded(IEnumerable<OffsetChange> changes)
    {
        List<OffsetChange> kept = [];
        foreach (var change in changes.Where(change => change.Partitions().Any()).Take(MaxChanges))
        {
            if (kept.Sum(each => each.Partitions().Count()) < MaxPartitions)
            {
                kept.Add(change);
            }
        }

        return kept;
    }

    private string NameOf(string group, string topic) => HashOf(system.Name, group, topic);

    private OffsetChange? Find(string group, string topic)
    {
        var name = NameOf(group, topic);
        OffsetChange?[] known = [unsaved.GetValueOrDefault(name), Records.Find(cluster, name)?.Value];
        var last = known.MaxBy(change => change?.At);
        var old = Records.Find(cluster, OldOffsetChanges.NameOf(system, group, topic))?.Value;
        return OldOffsetChanges.Merge(old, last);
    }

    private Task RemoveAsync(string group, string topic, OffsetChange removed, OffsetChange last)
    {
        return SaveAsync(group, topic, last, changes => changes.Select(Remainder));

        OffsetChange Remainder(OffsetChange change) =>
            change.At == removed.At ? change.Only([.. change.Partitions().Except(removed.Partitions())]) : change;
    }

    private async Task SaveAsync(
        string group, string topic, OffsetChange last, Func<List<OffsetChange>, IEnumerable<OffsetChange>> update)
    {
        var name = NameOf(group, topic);
        for (var conflicts = 0; ; conflicts++)
        {
            await cluster.TryCatchUpAsync();

            // The revisions are read first, so that a concurrent change fails the writes below.
            var stored = Records.Find(cluster, name);
            var former = Records.Find(cluster, OldOffsetChanges.NameOf(system, group, topic));
            var earlier = Find(group, topic);

            // The record keeps the offset that was last set in each partition, which distinguishes it from a consumer's commit.
            var untouched = earlier?.After.ExceptBy(last.Partitions(), each => each.Key) ?? [];
            var record = last with
            {
                After = last.After.Concat(untouched).ToDictionary(),
                Undoable = Bounded(update(earlier?.Undoable ?? [])),
            };
            var expected = conflicts < MaxConflicts ? stored?.Revision ?? 0 : -1;
            var isSaved = await Records.TryPutAsync(cluster, name, record, expected, CancellationToken.None);
            if (isSaved == false)
            {
                continue;
            }

            if (isSaved is null)
            {
                KeepInMemory(name, record);
                return;
            }

            unsaved.TryRemove(name, out _);
            if (former is not null)
            {
                var oldName = OldOffsetChanges.NameOf(system, group, topic);
                await Records.TryPutAsync(cluster, oldName, null, former.Revision, CancellationToken.None);
            }

            return;
        }
    }

    private void KeepInMemory(string name, OffsetChange record)
    {
        unsaved[name] = record;
        if (unsaved.Count > MaxUnsaved)
        {
            unsaved.TryRemove(unsaved.MinBy(each => each.Value.At));
        }
    }
}
