using System.Security.Cryptography;
using Confluent.Kafka;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;
using Quorate.Gateway.SchemaRegistry;

namespace Quorate.Gateway.Kafka;

/// <summary>
/// A replay copies one message at a time, so it preserves their order and knows exactly where it failed. It then saves its progress twice: as offsets of
/// a consumer group, which Kafka's tools can show and reset, and as checkpoints, which do not expire.
/// </summary>
internal sealed class KafkaReplay(
    KafkaClient kafka, Budget budget, KafkaTopics topics, KafkaGroups groups, KafkaChecks checks, KafkaRecordLog log,
    IRecordDecoder decoder, TopicLookups? lookups)
{
    private const string Group = ReplayCheckpoints.Group;

    /// <param name="request">Its count is a number of records, which can span many more offsets.</param>
    public async Task<Plan> PlanAsync(string topic, SystemActionRequest request, ReplayCheckpoints checkpoints)
    {
        var (to, count) = (request.To!, request.Count ?? Plan.DefaultCount);
        var destination = await checks.RequireDestinationAsync(to, null);
        var source = await checks.RequireSourceAsync(topic, null);
        ActionRequests.Require(
            request.Partition is null || source.Ranges.Keys.All(each => each.Partition.Value == request.Partition),
            "partition", "does not apply to the action replay, which reads all partitions");
        List<SystemGap> skipped = [.. source.OfflineGaps, .. source.OpenTransactions];
        var (starts, slices) = (await ResumeOffsetsAsync(source.Ranges, await checkpoints.ReadAsync(topic), skipped), new List<Slice>());
        await checks.RequireCommitAsync(Group, topic);
        var check = new RecordCheck(lookups, to, request.Strict != false);
        if (RecordFilter.Of(request.Filter) is { } filter)
        {
            var unreplayed = starts.Select(each => new Slice(each.Key, each.Value, source.Ranges[each.Key].Stable))
                .ToList();
            var matches = await PlanMatchesAsync(topic, request, unreplayed, filter, AdmitAsync);
            var filtered = check.AddTo(matches with { Skipped = [.. skipped, .. filter.Gaps] });
            return WithTotal(filtered, matches.Changes.Count, to);
        }

        var limit = count;
        var remaining = 0L;
        foreach (var (partition, from) in starts)
        {
            Slice? taken = null;
            await foreach (var records in BatchesAsync([new(partition, from, source.Ranges[partition].Stable)], count))
            {
                foreach (var record in records)
                {
                    await AdmitAsync(record);
                }

                (taken, count) = (new(partition, taken?.From ?? records[0].Offset, records[^1].Offset + 1), count - records.Count);
            }

            slices.AddRange(taken is null ? [] : [taken]);
            if (count == 0)
            {
                remaining += Math.Max(source.Ranges[partition].Stable - (taken?.End ?? from), 0);
            }
        }

        if (slices is [])
        {
            throw Plan.Refuse(skipped is [var first, ..]
                ? $"'{topic}' has no readable messages left to replay. {first.Request}: {first.Why}"
                : $"'{topic}' has no messages left to replay.");
        }

        var changes = slices.ConvertAll(each => new SystemChange($"{each.Partition.Partition.Value}:{each.From}–{each.End - 1}", topic, to));
        var plan = new Plan(changes, ApplyAsync) { Skipped = skipped };
        plan = WithTotal(check.AddTo(plan), limit - count, to);
        return plan.Leaving(remaining, $"messages in '{topic}'", isAtMost: true);

        Task AdmitAsync(KafkaRecord record)
        {
            destination.Require(record.Message, $"The message at {record.Position()}");
            return check.AddStoredAsync(KafkaInspector.RawOf(record));
        }

        async Task ApplyAsync()
        {
            await foreach (var records in BatchesAsync(slices, Plan.MaxCount))
            {
                await CopyAsync(topic, to, records, checkpoints);
            }
        }
    }

    public static string HashOf(KafkaRecord record) => Convert.ToHexStringLower(
        SHA256.HashData([.. BitConverter.GetBytes(record.UnixMs), .. record.Message.Key ?? [], .. record.Message.Value ?? []]), 0, 12);

    /// <summary>Each change covers only one partition or message.</summary>
    private static Plan WithTotal(Plan plan, int count, string to)
    {
        var many = count == 1 ? "1 message" : FormattableString.Invariant($"{count:N0} messages");
        return plan with { Consequences = [$"The replay copies {many} to '{to}'.", .. plan.Consequences] };
    }

    /// <summary>
    /// The progress is one offset in each partition. It stays, because it must not pass the other messages.
    /// </summary>
    private async Task<Plan> PlanMatchesAsync(
        string topic, SystemActionRequest request, List<Slice> slices, RecordFilter filter,
        Func<KafkaRecord, Task> admit)
    {
        var count = request.Count ?? Plan.DefaultCount;
        List<(TopicPartition Partition, long Offset)> matches = [];
        var scanned = 0;
        var bytes = 0L;
        var remaining = 0L;
        foreach (var slice in slices)
        {
            var next = slice.From;
            await foreach (var records in BatchesAsync([slice], IsFull() ? 0 : Inspection.MaxScanned - scanned))
            {
                var decode = await decoder.PrepareAsync(topic, records.Select(KafkaInspector.RawOf));
                foreach (var record in records.TakeWhile(_ => !IsFull()))
                {
                    scanned++;
                    next = record.Offset + 1;
                    var raw = KafkaInspector.RawOf(record);
                    var decoded = decode(raw);
                    bytes += (raw.Key?.Length ?? 0) + (raw.Value?.Length ?? 0) + decoded.Bytes;
                    if (filter.Matches(raw, decoded))
                    {
                        await admit(record);
                        matches.Add((record.Partition, record.Offset));
                    }
                }

                if (IsFull())
                {
                    break;
                }
            }

            remaining += IsFull() ? Math.Max(slice.End - next, 0) : 0;
        }

        if (matches is [])
        {
            throw Plan.NoMatch(scanned, remaining + filter.Undecoded);
        }

        var changes = matches.ConvertAll(
            each => new SystemChange($"{each.Partition.Partition.Value}:{each.Offset}", topic, request.To));
        var note = "A replay with a filter saves no progress, so a later replay copies these messages again.";
        var plan = new Plan(changes, ApplyAsync) { Consequences = [note] };
        return plan.Leaving(remaining, "messages to search", isAtMost: true);

        bool IsFull() => matches.Count == count || scanned == Inspection.MaxScanned || bytes >= Plan.MaxSearchedBytes;

        async Task ApplyAsync()
        {
            var spans = matches.GroupBy(
                each => each.Partition, (key, all) => new Slice(key, all.First().Offset, all.Last().Offset + 1));
            await foreach (var records in BatchesAsync([.. spans], Inspection.MaxScanned))
            {
                await CopyAsync(
                    topic, request.To!, records.FindAll(each => matches.Contains((each.Partition, each.Offset))), null);
            }
        }
    }

    /// <summary>The next offset to replay in each partition. A committed offset wins unless a later commit failed, so that operators can reset it.</summary>
    /// <param name="skipped">Receives the offsets that were deleted after the previous replay had stopped before them.</param>
    private async Task<Dictionary<TopicPartition, long>> ResumeOffsetsAsync(
        Dictionary<TopicPartition, OffsetRange> ranges, ReplayCheckpoint[] checkpoints, List<SystemGap> skipped)
    {
        var commits = (await groups.CommitsAsync(Group, [.. ranges.Keys])).Where(commit => commit.Value <= ranges[commit.Key].High).ToDictionary();
        await RewindAsync(commits, skipped);
        var starts = ranges.ToDictionary(range => range.Key, range => Math.Max(range.Value.Low, commits.GetValueOrDefault(range.Key)));
        var uncommitted = (from partition in ranges.Keys
                           join last in checkpoints on partition.Partition.Value equals last.Partition
                           where !(last.IsCommitted && commits.ContainsKey(partition))
                           select (partition, last)).ToDictionary();
        skipped.AddRange(
            from partition in commits.Keys.Union(uncommitted.Keys)
            let next = Math.Max(commits.GetValueOrDefault(partition), uncommitted.GetValueOrDefault(partition)?.Offset + 1 ?? 0)
            where next < ranges[partition].Low
            select TopicRanges.Skip(partition, $"Offsets {next} to {ranges[partition].Low - 1} were deleted before they were replayed."));
        var ahead = uncommitted.Where(each => each.Value.Offset >= starts[each.Key] && each.Value.Offset < ranges[each.Key].Stable).ToDictionary();
        await foreach (var records in BatchesAsync([.. ahead.Select(each => new Slice(each.Key, each.Value.Offset, each.Value.Offset + 1))], ahead.Count))
        {
            records.FindAll(record => HashOf(record) == ahead[record.Partition].Hash).ForEach(record => starts[record.Partition] = record.Offset + 1);
        }

        return starts;
    }

    /// <summary>Moves commits back to the first record that a new leader has written before them.</summary>
    private async Task RewindAsync(Dictionary<TopicPartition, long> commits, List<SystemGap> skipped)
    {
        if (commits.Count == 0 || kafka.IsOld)
        {
            return;
        }

        var topic = commits.Keys.First().Topic;
        var position = await log.CommittedAsync(Group, topic, [.. commits.Keys.Select(each => each.Partition.Value)]);
        var (epochs, unread) = await log.ReadEpochsAsync(topic, position.Offsets.Only(position.Epochs.Keys));
        skipped.AddRange(unread.Select(partition => TopicRanges.Skip(
            new(topic, partition), "The last replayed record could not be read, so a truncation of the log would go unnoticed.")));
        foreach (var jump in await Truncations.FindBeforeAsync(log, topic, position, epochs))
        {
            var partition = new TopicPartition(topic, jump.Partition);
            commits[partition] = jump.To;
            skipped.Add(TopicRanges.Skip(partition, $"The log was truncated at {jump.To}, so the replay continues there."));
        }
    }

    /// <summary>Reads up to <paramref name="count"/> records in batches that are neither empty nor unbounded.</summary>
    private async IAsyncEnumerable<List<KafkaRecord>> BatchesAsync(List<Slice> slices, int count)
    {
        while (slices.Count > 0 && count > 0)
        {
            var (records, rest, errors) = await topics.FetchAsync(new(slices, count, AheadKiB: 256));
            if (errors.Count > 0 || (records is [] && rest.Count == slices.Count))
            {
                throw new SystemFailure(Budget.GapOf("Fetch", errors.Values.FirstOrDefault()?.Reason ?? Budget.TimedOut));
            }

            if (records.Count > 0)
            {
                yield return records;
            }

            (slices, count) = (rest, count - records.Count);
        }
    }

    /// <param name="checkpoints">Null to save no progress.</param>
    private async Task CopyAsync(string topic, string to, List<KafkaRecord> records, ReplayCheckpoints? checkpoints)
    {
        var copied = 0;
        try
        {
            while (copied < records.Count)
            {
                await budget.AskAsync("Produce", CopySomeAsync, timeout: Budget.Patience + ProduceMessage.Timeout);
            }
        }
        catch (SystemFailure failure) when (copied < records.Count)
        {
            var at = records[copied].Position();
            var next = checkpoints is null ? "" : ", and the next one resumes there";
            throw new SystemFailure(
                failure.Gap with { Why = $"{failure.Gap.Why.TrimEnd('.')}. The replay stopped at {at}{next}." });
        }
        finally
        {
            if (checkpoints is not null)
            {
                var last = records.Take(copied).GroupBy(record => record.Partition, (_, all) => all.Last());
                await SaveProgressAsync(topic, [.. last], checkpoints);
            }
        }

        async Task<int> CopySomeAsync(CancellationToken cancel)
        {
            var began = RealTime.Clock.GetTimestamp();
            for (; copied < records.Count && RealTime.Clock.GetElapsedTime(began) < Budget.Patience; copied++)
            {
                await kafka.CallAsync(new ProduceMessage(new(to, Partition.Any), records[copied].Message), cancel);
            }

            return copied;
        }
    }

    /// <param name="last">The last copied record of each partition.</param>
    private async Task SaveProgressAsync(string topic, List<KafkaRecord> last, ReplayCheckpoints checkpoints)
    {
        var isCommitted = false;
        try
        {
            var offsets = last.ToDictionary(each => each.Partition, each => each.Offset + 1);
            var epochs = last.Where(each => each.Epoch >= 0)
                .ToDictionary(each => each.Partition.Partition.Value, each => (long)each.Epoch);
            await (last is [] ? Task.CompletedTask : groups.CommitAsync(Group, offsets, epochs));
            isCommitted = true;
        }
        finally
        {
            await checkpoints.SaveAsync(topic, last.ConvertAll(each => new ReplayCheckpoint(each.Partition.Partition, each.Offset, HashOf(each), isCommitted)));
        }
    }
}
