using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Keeps the commits of a polling group from expiring, and reports those that have vanished or moved back.</summary>
/// <remarks>The gateway is not a member of the group, so Kafka expires each partition's commit by its own age.</remarks>
internal static class GroupCommits
{
    /// <summary>A third of the lowest <c>offsets.retention.minutes</c>.</summary>
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(20);

    public const string FormerMembersWarning =
        "The group once had members. Kafka deletes its commits when offsets.retention.minutes have passed since the "
        + "last member left, even while it consumes. Records are then delivered again. "
        + "Use a group that never had members.";

    /// <summary>A leased partition is not renewed, so its commit can have expired once its batch is this old.</summary>
    public static readonly TimeSpan EarliestExpiry = 2 * RenewalInterval;

    /// <summary>Longer than the deadlines of one read and one commit.</summary>
    private static readonly TimeSpan RenewalLease = TimeSpan.FromSeconds(35);

    /// <summary>Commits the current offsets again. A lease keeps it from overwriting a concurrent acknowledgement.</summary>
    /// <param name="seen">The commits of the partitions that no batch has leased.</param>
    /// <returns>A warning if the renewal failed.</returns>
    public static async Task<string?> RenewAsync(
        IGroupOffsets groups, PartitionLeases leases, string? logId, LogPosition seen, Owner? owner)
    {
        var id = Receipts.NewNonce(owner);
        var committed = Existing(seen);
        if (committed.Offsets.Count == 0 || !await leases.TryTakeAsync(id, logId, committed, RenewalLease, owner?.Suffix))
        {
            return null;
        }

        try
        {
            committed = Existing(await groups.CommittedAsync(leases.Group, leases.Topic, [.. committed.Offsets.Keys]));
            if (committed.Offsets.Count > 0)
            {
                await groups.CommitAsync(leases.Group, leases.Topic, committed);
            }

            return null;
        }
        catch (Exception error) when (error is SystemFailure or RefusedRequestException)
        {
            return $"The group's commits could not be renewed, and may expire. {error.Message}";
        }
        finally
        {
            await leases.EndRenewalAsync(id, logId, committed.Offsets);
        }
    }

    /// <summary>Compares a batch with the offsets that the group is known to have reached.</summary>
    /// <param name="committed">The offsets at which the batch was fetched.</param>
    public static RecordBatch Report(RecordBatch batch, Dictionary<int, long> committed, Dictionary<int, long> reached)
    {
        List<OffsetJump> jumps = [.. batch.Jumps];
        Dictionary<int, long> vanished = [];
        Dictionary<int, long> rewound = [];
        var firsts = batch.Records.DistinctBy(record => record.Partition)
            .ToDictionary(record => record.Partition, record => record.Offset);
        foreach (var (partition, offset) in committed.ExceptBy(batch.Jumps.Select(jump => jump.Partition), each => each.Key))
        {
            if (!reached.TryGetValue(partition, out var known) || offset >= known)
            {
                continue;
            }

            var first = firsts.GetValueOrDefault(partition, batch.Next.At(partition));
            if (offset < 0 && first > known)
            {
                jumps.Add(new(partition, known, first));
            }
            else if (firsts.ContainsKey(partition) && first < known)
            {
                (offset < 0 ? vanished : rewound).Add(partition, known);
            }
        }

        var warning = ReadWarnings.Join(
            batch.Warning,
            ReadWarnings.At("Acknowledged records are delivered again, because these commits expired or were deleted:", vanished),
            ReadWarnings.At("Acknowledged records are delivered again, because these commits were moved back:", rewound));
        return batch with { Jumps = jumps, Warning = warning };
    }

    private static LogPosition Existing(LogPosition commits) =>
        commits.Only(commits.Offsets.Where(each => each.Value >= 0).Select(each => each.Key));
}
