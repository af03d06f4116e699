using System.Security.Cryptography;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.SchemaRegistry;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>
/// A replay copies one message at a time, so it preserves their order and knows exactly where it failed. It then saves
/// its <see cref="ReplayProgress"/>.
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
        List<SystemGap> skipped = [.. source.OfflineGaps, .. source.OpenTransactions];
        var progress = await ReplayProgress.ReadAsync(topic, checkpoints, groups, [.. source.Ranges.Keys]);
        var starts = await ResumeOffsetsAsync(source.Ranges, progress, skipped);
        await VerifyMatchesAsync(topic, source.Ranges, progress);
        await checks.RequireCommitAsync(Group, topic);
        var check = new RecordCheck(lookups, to, request.Strict != false);
        var unreplayed = starts.Select(each => new Slice(each.Key, each.Value, source.Ranges[each.Key].Stable)).ToList();
        if (RecordFilter.Of(request.Filter) is { } filter)
        {
            var matches = await PlanMatchesAsync(topic, request, unreplayed, progress, filter, AdmitAsync);
            var filtered = check.AddTo(matches with { Skipped = [.. skipped, .. filter.Gaps] });
            return WithTotal(filtered, matches.Changes.Count, to);
        }

        var limit = count;
        var remaining = 0L;
        List<Slice> slices = [];
        foreach (var slice in unreplayed)
        {
            var next = slice.From;
            await foreach (var records in BatchesAsync([slice], count, progress))
            {
                foreach (var record in records)
                {
                    await AdmitAsync(record);
                    Extend(slices, record, progress);
                }

                next = records[^1].Offset + 1;
                count -= records.Count;
            }

            if (count == 0)
            {
                remaining += progress.CountUnreplayed(slice with { From = next });
            }
        }

        if (slices is [])
        {
            throw Plan.Refuse(skipped is [var first, ..]
                ? $"'{topic}' has no readable messages left to replay. {first.Request}: {first.Why}"
                : $"'{topic}' has no messages left to replay.");
        }

        var changes = slices.ConvertAll(each => new SystemChange($"{each.Partition.Partition.Value}:{each.From}–{each.End - 1}", topic, to));
        var plan = new Plan(changes, () => progress.RunAsync(ApplyAsync)) { Skipped = skipped };
        plan = WithTotal(check.AddTo(plan), limit - count, to);
        return plan.Leaving(remaining, $"messages in '{topic}'", isAtMost: true);

        Task AdmitAsync(KafkaRecord record)
        {
            destination.Require(record.Message, $"The message at {record.Position()}");
            return check.AddStoredAsync(KafkaInspector.RawOf(record));
        }

        async Task ApplyAsync(ReplayLock held)
        {
            var spans = slices.GroupBy(each => each.Partition, (_, all) => all.First() with { End = all.Last().End });
            await foreach (var records in BatchesAsync([.. spans], Plan.MaxCount, progress))
            {
                await CopyAsync(to, records, held, progress.SavePositionsAsync);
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

    /// <summary>Adds a record to the last slice, unless a filtered replay has copied messages between them.</summary>
    private static void Extend(List<Slice> slices, KafkaRecord record, ReplayProgress progress)
    {
        if (slices is [.., var last] && last.Partition == record.Partition
            && progress.RangesOf(last.Partition).CountIn(last.End, record.Offset) == 0)
        {
            slices[^1] = last with { End = record.Offset + 1 };
        }
        else
        {
            slices.Add(new(record.Partition, record.Offset, record.Offset + 1));
        }
    }

    private async Task<Plan> PlanMatchesAsync(
        string topic, SystemActionRequest request, List<Slice> slices, ReplayProgress progress, RecordFilter filter,
        Func<KafkaRecord, Task> admit)
    {
        var count = request.Count ?? Plan.DefaultCount;
        var logId = (await log.DescribeAsync(topic))?.LogId;
        OrderedDictionary<(TopicPartition Partition, long Offset), ReplayMatch> matches = [];
        var scanned = 0;
        var bytes = 0L;
        var remaining = 0L;
        foreach (var slice in slices)
        {
            var next = slice.From;
            await foreach (var records in BatchesAsync([slice], IsFull() ? 0 : Inspection.MaxScanned - scanned, progress))
            {
                var decode = await decoder.PrepareAsync(topic, records.Select(KafkaInspector.RawOf));
                foreach (var record in records.TakeWhile(_ => !IsFull()))
                {
                    scanned++;
                    var raw = KafkaInspector.RawOf(record);
                    var decoded = decode(raw);
                    bytes += (raw.Key?.Length ?? 0) + (raw.Value?.Length ?? 0) + decoded.Bytes;
                    if (filter.Matches(raw, decoded))
                    {
                        await admit(record);
                        var checkpoint = new ReplayCheckpoint(
                            record.Partition.Partition, record.Offset, HashOf(record), IsCommitted: false);
                        matches[(record.Partition, record.Offset)] =
                            new(record.Partition, slice.From, next, checkpoint with { LogId = logId });
                    }

                    next = record.Offset + 1;
                }

                if (IsFull())
                {
                    break;
                }
            }

            remaining += IsFull() ? progress.CountUnreplayed(slice with { From = next }) : 0;
        }

        if (matches.Count == 0)
        {
            throw Plan.NoMatch(scanned, remaining + filter.Undecoded);
        }

        var changes = matches.Keys
            .Select(each => new SystemChange($"{each.Partition.Partition.Value}:{each.Offset}", topic, request.To));
        var plan = new Plan([.. changes], () => progress.RunAsync(ApplyAsync));
        return plan.Leaving(remaining, "messages to search", isAtMost: true);

        bool IsFull() => matches.Count == count || scanned == Inspection.MaxScanned || bytes >= Plan.MaxSearchedBytes;

        async Task ApplyAsync(ReplayLock held)
        {
            await progress.RequireRoomAsync(matches.Values);
            var spans = matches.Keys.GroupBy(
                each => each.Partition, (key, all) => new Slice(key, all.First().Offset, all.Last().Offset + 1));
            await foreach (var records in BatchesAsync([.. spans], Inspection.MaxScanned, progress))
            {
                var selected = records.FindAll(each => matches.ContainsKey((each.Partition, each.Offset)));
                await CopyAsync(request.To!, selected, held, SaveAsync);
            }
        }

        Task SaveAsync(List<KafkaRecord> copied) =>
            progress.SaveMatchesAsync(copied.Select(each => matches[(each.Partition, each.Offset)]));
    }

    /// <summary>Ranges outlast their topic, so they count only while the log has their last message.</summary>
    private async Task VerifyMatchesAsync(
        string topic, Dictionary<TopicPartition, OffsetRange> ranges, ReplayProgress progress)
    {
        var stored = progress.Matches.Where(each => each.Ranges?.Bounds is [_, ..])
            .ToDictionary(each => new TopicPartition(topic, each.Partition));
        var slices = stored
            .Where(each => ranges.TryGetValue(each.Key, out var range)
                && each.Value.Offset >= range.Low && each.Value.Offset < range.Stable)
            .Select(each => new Slice(each.Key, each.Value.Offset, each.Value.Offset + 1)).ToList();
        var records = await BatchesAsync(slices, slices.Count).SelectMany(batch => batch).ToListAsync();
        foreach (var checkpoint in progress.Matches.ToList())
        {
            var record = records.Find(each => each.Partition.Partition.Value == checkpoint.Partition);
            var isValid = record is not null && HashOf(record) == checkpoint.Hash;
            if (record is null && slices.Exists(each => each.Partition.Partition.Value == checkpoint.Partition))
            {
                // Compaction can have removed the message.
                isValid = checkpoint.LogId is not null && checkpoint.LogId == (await log.DescribeAsync(topic))?.LogId;
            }

            if (!isValid)
            {
                progress.Discard(checkpoint);
            }
        }
    }

    /// <summary>The next offset to replay in each partition. A committed offset wins unless a later commit failed, so that operators can reset it.</summary>
    /// <param name="skipped">Receives the offsets that were deleted after the previous replay had stopped before them.</param>
    private async Task<Dictionary<TopicPartition, long>> ResumeOffsetsAsync(
        Dictionary<TopicPartition, OffsetRange> ranges, ReplayProgress progress, List<SystemGap> skipped)
    {
        var commits = progress.Commits.Where(commit => commit.Value <= ranges[commit.Key].High).ToDictionary();
        await RewindAsync(commits, skipped);
        var starts = ranges.ToDictionary(range => range.Key, range => Math.Max(range.Value.Low, commits.GetValueOrDefault(range.Key)));
        var uncommitted = (from partition in ranges.Keys
                           join last in progress.Positions on partition.Partition.Value equals last.Partition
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
    /// <param name="progress">Omits the records that a replay with a filter has copied.</param>
    private async IAsyncEnumerable<List<KafkaRecord>> BatchesAsync(
        List<Slice> slices, int count, ReplayProgress? progress = null)
    {
        slices = Unreplayed(slices);
        while (slices.Count > 0 && count > 0)
        {
            // One fetch reads through short ranges, and the next begins after a long one.
            var omitted = slices.Sum(each => RangesOf(each.Partition).CountIn(each.From, each.End));
            var limit = count + (int)Math.Min(omitted, Plan.MaxCount);
            var (records, rest, errors) = await topics.FetchAsync(new(slices, limit, AheadKiB: 256));
            if (errors.Count > 0 || (records is [] && rest.Count == slices.Count))
            {
                throw new SystemFailure(Budget.GapOrTimeout("Fetch", errors.Values.FirstOrDefault()?.Reason));
            }

            records = [.. records.Where(each => !RangesOf(each.Partition).Contains(each.Offset)).Take(count)];
            if (records.Count > 0)
            {
                yield return records;
            }

            slices = Unreplayed(rest);
            count -= records.Count;
        }

        ReplayedRanges RangesOf(TopicPartition partition) => progress?.RangesOf(partition) ?? ReplayedRanges.None;

        List<Slice> Unreplayed(List<Slice> all) => all
            .ConvertAll(each => each with { From = RangesOf(each.Partition).Skip(each.From) })
            .FindAll(each => each.From < each.End);
    }

    /// <param name="save">Receives the records that were copied, also after a failure.</param>
    private async Task CopyAsync(string to, List<KafkaRecord> records, ReplayLock held, Func<List<KafkaRecord>, Task> save)
    {
        var copied = 0;
        try
        {
            while (copied < records.Count)
            {
                await held.RenewAsync();
                await budget.AskAsync("Produce", CopySomeAsync, timeout: Budget.Patience + ProduceMessage.Timeout);
            }
        }
        catch (SystemFailure failure) when (copied < records.Count)
        {
            var at = records[copied].Position();
            var why = $"{failure.Gap.Why.TrimEnd('.')}. The replay stopped at {at}, and the next one resumes there.";
            throw new SystemFailure(failure.Gap with { Why = why });
        }
        finally
        {
            await save(records[..copied]);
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
}
