namespace Quorate.Gateway.Backends.Adapters;

/// <summary>The next offset of each partition, and the leader epoch of the last record before it, where that is known.</summary>
internal sealed record LogPosition(Dictionary<int, long> Offsets, Dictionary<int, long> Epochs)
{
    public LogPosition Only(IEnumerable<int> partitions)
    {
        var offsets = Offsets.Only(partitions);
        return new(offsets, Epochs.Where(each => offsets.ContainsKey(each.Key)).ToDictionary());
    }
}

/// <summary>Finds the records that a new leader has written before a position, as after an unclean election.</summary>
/// <remarks>
/// Leader epochs never decrease within a log. A position is therefore valid unless a record before it has a later epoch than the
/// position. That needs a check only if the next record has a later epoch too. librdkafka does not validate an assigned offset.
/// </remarks>
internal static class Truncations
{
    private const int MaxFetches = 3;

    /// <summary>Fetches records. A partition that was truncated before its offset continues at its first new record.</summary>
    /// <param name="epochs">The epochs of the request's offsets.</param>
    /// <exception cref="SystemFailure">A partition could not be checked.</exception>
    public static async Task<RecordBatch> FetchCheckedAsync(this IRecordLog log, FetchRequest request, Dictionary<int, long> epochs)
    {
        List<OffsetJump> jumps = [];
        for (var fetches = 0; fetches < MaxFetches; fetches++)
        {
            var batch = await log.FetchAsync(request);

            // The reader has already moved these partitions to their oldest record.
            var known = epochs.ExceptBy(batch.Jumps.Select(jump => jump.Partition), each => each.Key).ToDictionary();
            var truncated = await FindAsync(log, request, known, batch.Records);
            if (truncated is [])
            {
                return batch with { Jumps = [.. jumps, .. batch.Jumps], Epochs = EpochsAfter(known, batch.Records) };
            }

            // A truncation within the batch affects only records that have not been delivered.
            var from = new Dictionary<int, long>(request.From);
            foreach (var jump in truncated.Where(jump => jump.To < from[jump.Partition]))
            {
                jumps.Add(jump with { From = from[jump.Partition] });
                from[jump.Partition] = jump.To;
            }

            request = request with { From = from };
        }

        throw Failure("The topic was truncated repeatedly while it was read.");
    }

    /// <param name="records">The records that follow the request's offsets.</param>
    public static async Task<List<OffsetJump>> FindAsync(
        IRecordLog log, FetchRequest request, Dictionary<int, long> epochs, List<RawRecord> records)
    {
        List<OffsetJump> found = [];
        foreach (var partition in records.Where(record => record.Epoch >= 0).GroupBy(record => record.Partition))
        {
            var next = request.From[partition.Key];
            var epoch = epochs.GetValueOrDefault(partition.Key, long.MaxValue);
            foreach (var record in partition)
            {
                var first = record.Epoch > epoch ? await FirstNewAsync(log, request, partition.Key, next, epoch) : null;
                if (first is not null)
                {
                    found.Add(new(partition.Key, next, first.Value) { IsRewritten = true });
                    break;
                }

                next = record.Offset + 1;
                epoch = record.Epoch;
            }
        }

        return found;
    }

    /// <summary>Checks a position by the records before it, so that it needs no later record.</summary>
    /// <param name="current">The present epochs of those records.</param>
    public static async Task<List<OffsetJump>> FindBeforeAsync(
        IRecordLog log, string topic, LogPosition position, Dictionary<int, long> current)
    {
        List<OffsetJump> found = [];
        var request = new FetchRequest(topic, position.Offsets, MaxRecords: 1, MaxBytes: 1, WaitMs: 0);
        foreach (var partition in current.Keys.Where(each => current[each] > position.Epochs[each]))
        {
            var next = position.Offsets[partition];
            if (await FirstNewAsync(log, request, partition, next, position.Epochs[partition]) is { } first)
            {
                found.Add(new(partition, next, first) { IsRewritten = true });
            }
        }

        return found;
    }

    public static Dictionary<int, long> EpochsAfter(Dictionary<int, long> epochs, IEnumerable<RawRecord> records)
    {
        var after = new Dictionary<int, long>(epochs);
        foreach (var record in records.Where(record => record.Epoch >= 0))
        {
            after[record.Partition] = record.Epoch;
        }

        return after;
    }

    /// <summary>Searches backwards in growing steps, and then by bisection. After a clean election, it reads one record.</summary>
    /// <returns>The first record before <paramref name="next"/> that has a later epoch; null if there is none.</returns>
    private static async Task<long?> FirstNewAsync(IRecordLog log, FetchRequest request, int partition, long next, long epoch)
    {
        long? first = null;
        var lastOld = -1L;
        var end = next;
        for (var step = 1L; end - lastOld > 1; step *= 2)
        {
            var offset = lastOld < 0 ? Math.Max(end - step, 0) : lastOld + ((end - lastOld) / 2);
            var probe = new FetchRequest(request.Topic, new() { [partition] = offset }, MaxRecords: 1, MaxBytes: 1, WaitMs: 0);
            var batch = await log.FetchAsync(probe with { LogId = request.LogId });
            var record = batch.Records.FirstOrDefault() ?? throw Failure($"The position {partition}:{next} could not be verified.");
            if (record.Epoch <= epoch)
            {
                lastOld = Math.Max(record.Offset, offset);
                continue;
            }

            first = record.Offset < next ? record.Offset : first;

            // A jump means that retention has deleted the earlier records.
            end = batch.Jumps is [] ? offset : 0;
        }

        return first;
    }

    private static SystemFailure Failure(string why) => new(Budget.GapOf("Fetch", why));
}
