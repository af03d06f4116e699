using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Queues;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Delivers the records of a topic to a consumer group, at least once.</summary>
/// <remarks>
/// A batch starts at the group's committed offsets, and its acknowledgement commits the offsets after it. No commit can therefore skip a record.
/// The gateway keeps no state in memory and never joins the group. <see cref="PartitionLeases"/> prevent concurrent delivery, and
/// let the partitions take turns on all gateways.
/// </remarks>
internal sealed class GroupConsumer(SystemTopics topics, string system, string topic, ClusterClient cluster, HttpContext context)
{
    private const int DefaultRecords = 100;
    private const int MaxBatchBytes = 1 << 20;
    private const int RoundMs = 1000;

    private static readonly TimeSpan LeasePoll = TimeSpan.FromMilliseconds(100);

    private readonly Owner? _owner = Owner.Of(context);

    public async Task<ConsumedRecords> ConsumeAsync(ConsumeRecordsRequest request, CancellationToken cancel)
    {
        var group = Names.Require("group", request.Group);
        var max = request.Max is < 1 or > RecordProducer.MaxRecords
            ? throw new InvalidArgumentException("max", $"'max' must be 1 to {RecordProducer.MaxRecords}, but is {request.Max}.")
            : request.Max ?? DefaultRecords;
        var waitMs = Durations.Require("waitMs", request.WaitMs, 0, 600_000) ?? 0;
        var visibility = TimeSpan.FromMilliseconds(Durations.Require("visibilityMs", request.VisibilityMs, 1, 3_600_000) ?? 30_000);
        var encoding = RecordFormat.RequireEncoding(request.Encoding, "encoding") ?? RecordEncodings.Json;
        var types = ChosenTypes.Of(request.KeyType, request.ValueType);

        using var admitted = topics.Consumers.Take(context.Rights());
        var leases = LeasesOf(group);
        if (topics.Log is IEntryLog log)
        {
            types.RequireNone();
            return await PollAsync(
                leases, consumer => log.ConsumeAsync(topic, consumer, max, MaxBatchBytes, visibility, encoding), waitMs, cancel);
        }

        var end = RealTime.Clock.GetTickCount() + waitMs;
        string? renewalWarning = null;
        for (var conflicts = 0; ;)
        {
            var roundMs = (int)Math.Clamp(end - RealTime.Clock.GetTickCount(), 0, RoundMs);
            var round = await topics.WithLayoutAsync(topic, shared => ReadAsync(shared, leases, max, roundMs, cancel));
            var (layout, committed, fetched, state) = round;
            renewalWarning ??= round.RenewalWarning;
            var warning = ReadWarnings.Join(layout.Warning, fetched.Warning, renewalWarning);
            cancel.ThrowIfCancellationRequested();
            int[] read = [.. fetched.Records.Select(record => record.Partition).Union(fetched.Jumps.Select(jump => jump.Partition))];
            if (read.Length > 0)
            {
                var decode = await topics.DecoderAsync(topic, fetched.Records);
                await RequireConsumerGroupAsync(group, committed, state);
                var batch = new Delivery(group, layout.LogId, committed.Only(read), fetched.Next.Only(read));
                if (await TryLeaseAsync(leases, batch, round, visibility) is { } receipt)
                {
                    var records = fetched.Records.ConvertAll(
                        record => types.Decode(record, decode(record)).AddTo(RecordFormat.ViewOf(record, encoding)));
                    return new(records, receipt, [.. state.Lost.Concat(fetched.Jumps).Select(jump => jump.ToView())], warning);
                }

                // Another consumer was first. Other partitions can still have records.
                if (conflicts++ < layout.Partitions.Length)
                {
                    continue;
                }
            }
            else if (state.Lost is [])
            {
                await NoteStartsAsync(leases, round);
            }

            if (RealTime.Clock.GetTickCount() >= end || topics.Detached.IsCancellationRequested)
            {
                return new([], null, [], warning);
            }

            await Task.Delay(committed.Count == 0 ? LeasePoll : TimeSpan.Zero, RealTime.Clock, cancel);
        }
    }

    public async Task<AckRecordsResponse> AckAsync(string? receipt, CancellationToken cancel)
    {
        if (receipt is not null && Receipts.BelongsToAnother(receipt, _owner))
        {
            context.Rights().RequireIn(AccessLevels.Manage, system, topic);
        }

        if (topics.Log is IEntryLog log)
        {
            var acknowledged = await log.AckAsync(topic, receipt) ?? throw Stale(receipt!);
            context.NoteParts([Routes.OfSystem(system, "streams", topic, "groups", acknowledged.Group)]);
            await LeasesOf(acknowledged.Group).TryWriteAsync(new(acknowledged.Position));
            return acknowledged;
        }

        var batch = receipt?.Split('~', 4) is [var head, var start, var end, [_, ..] name]
            && Positions.Parse(start) is { } from && Positions.Parse(end) is { Count: > 0 } next
            ? new Delivery(Names.Require("receipt", name), head.Split('.').ElementAtOrDefault(1), from.Only(next.Keys), next)
            : throw new InvalidArgumentException("receipt", "'receipt' must be the receipt of a consumed batch.");
        context.NoteParts([Routes.OfSystem(system, "groups", batch.Group)]);
        using var share = topics.RequestShares.Take(context.Rights());
        using var admitted = await SystemTopics.AdmitAsync(topics.Requests, "requests", cancel);
        var leases = LeasesOf(batch.Group);
        if (!await IsOnCurrentLogAsync(batch))
        {
            throw Stale(receipt, "The batch is from another topic, or its topic was deleted or created again.");
        }

        var (lease, isRevoked) = await leases.FindAsync(receipt, cancel);
        var committed = await CommittedAsync(batch);

        // An earlier attempt may have committed some of the partitions.
        if (lease is not null && committed.All(each => IsUnchanged(each.Key, each.Value) || each.Value == batch.Next[each.Key]))
        {
            await RequireNoMembersAsync(batch.Group);
            await topics.Groups.CommitAsync(batch.Group, topic, new(batch.Next, lease.Epochs));
            await leases.ReleaseAsync(receipt, batch.LogId, batch.Next);
        }
        else if (lease is not null)
        {
            await leases.RevokeAsync(receipt);
            throw Stale(receipt);
        }
        else if (!committed.All(each => IsRepeated(each.Key, each.Value)))
        {
            throw Stale(receipt);
        }

        return new(batch.Group, Positions.Format(batch.Next));

        bool IsUnchanged(int partition, long offset) =>
            offset == batch.From[partition] || (offset < 0 && lease.Age >= GroupCommits.EarliestExpiry);

        // Later batches may have been committed since the first acknowledgement.
        bool IsRepeated(int partition, long offset) =>
            offset != batch.From[partition]
                && (offset == batch.Next[partition] || (offset > batch.Next[partition] && !isRevoked));
    }

    /// <summary>Reads the partitions that no batch has leased, from their committed offsets.</summary>
    /// <remarks>
    /// The partition that responds first can fill a batch. It is then left out until the others have had their turn.
    /// </remarks>
    private async Task<Round> ReadAsync(TopicLayout layout, PartitionLeases leases, int max, int waitMs, CancellationToken cancel)
    {
        var membership = await RequireNoMembersAsync(leases.Group);
        var warning = membership == GroupMembership.Former ? GroupCommits.FormerMembersWarning : null;
        var state = await leases.ReadStateAsync(layout.LogId, cancel);
        int[] free = [.. layout.Partitions.Except(layout.Offline).Except(state.Taken)];
        if (free.Length == 0)
        {
            return new(layout, [], new([], [], []), state) { RenewalWarning = warning };
        }

        var committed = await topics.Groups.CommittedAsync(leases.Group, topic, free);
        if (state.NeedsRenewal)
        {
            var failure = await GroupCommits.RenewAsync(topics.Groups, leases, layout.LogId, committed, _owner);
            warning = ReadWarnings.Join(warning, failure);
        }

        int[] waiting = [.. free.Except(state.Served)];
        if (waiting.Length > 0 && waiting.Length < free.Length)
        {
            var turn = await FetchAsync(committed.Only(waiting), isImmediate: true);
            if (turn.Records.Count + turn.Jumps.Count > 0)
            {
                return new(layout, committed.Offsets, turn, state) { RenewalWarning = warning };
            }
        }

        var fetched = await FetchAsync(committed, isImmediate: false);
        return new(layout, committed.Offsets, fetched, state with { Served = [] }) { RenewalWarning = warning };

        async Task<RecordBatch> FetchAsync(LogPosition from, bool isImmediate)
        {
            // Reading from a known start shows a deletion before the first commit.
            var offsets = from.Offsets.ToDictionary(
                each => each.Key, each => each.Value < 0 ? state.Starts.At(each.Key) : each.Value);
            var request = new FetchRequest(topic, offsets, max, MaxBatchBytes, waitMs)
            {
                LogId = layout.LogId,
                BlockedMs = 0,
                AwaitsEveryPartition = true,
                IsImmediate = isImmediate,
            };
            return GroupCommits.Report(await topics.Log.FetchCheckedAsync(request, from.Epochs), from.Offsets, state.Reached);
        }
    }

    private static RefusedRequestException Stale(
        string receipt, string why = "The batch has expired, or the group's offsets have changed since its delivery.") => new(
        new ProblemResult(QueueProblems.StaleReceipt, $"{why} Nothing was committed.")
        .With("stale", new[] { receipt }));

    /// <summary>A consume request is not audited, unless it creates a group.</summary>
    private void NoteCreated(string group)
    {
        var note = Admission.Of(context)?.Audit?.WithParts([Routes.OfSystem(system, "streams", topic, "groups", group)]);
        if (note is not null)
        {
            context.RequestServices.GetRequiredService<IAuditReporter>().Note(note, IAuditReporter.Done, null);
        }
    }

    private async Task<ConsumedRecords> PollAsync(
        PartitionLeases leases, Func<EntryConsumer, Task<ConsumedRecords>> consume, long waitMs, CancellationToken cancel)
    {
        var isCreated = false;
        var consumer = new EntryConsumer(leases.Group, Receipts.NewNonce(_owner), () =>
        {
            isCreated = true;
            NoteCreated(leases.Group);
        });
        for (var end = RealTime.Clock.GetTickCount() + waitMs; ; await Task.Delay(IEntryLog.Poll, RealTime.Clock, cancel))
        {
            topics.Detached.ThrowIfCancellationRequested();
            var batch = await consume(consumer);
            if (batch.Records.Count + batch.Missed.Count > 0 || RealTime.Clock.GetTickCount() >= end)
            {
                return await StreamBookmark.CompleteAsync(batch, leases, isCreated);
            }
        }
    }

    private PartitionLeases LeasesOf(string group) => new(cluster, topics.Time, system, topic, group);

    /// <summary>Records can arrive in an empty partition and expire between two requests.</summary>
    private async Task NoteStartsAsync(PartitionLeases leases, Round round)
    {
        var starts = await StartsAsync(round);
        if (starts.Count > round.State.Starts.Count)
        {
            await leases.NoteStartsAsync(round.Layout.LogId, starts, _owner?.Suffix);
        }
    }

    /// <returns>The receipt; null if another consumer has received the records, or the topic was created again.</returns>
    private async Task<string?> TryLeaseAsync(PartitionLeases leases, Delivery batch, Round round, TimeSpan visibility)
    {
        if (!await IsOnCurrentLogAsync(batch))
        {
            return null;
        }

        var head = batch.LogId is null ? Receipts.NewNonce(_owner) : $"{Receipts.NewNonce(_owner)}.{batch.LogId}";
        var receipt = $"{head}~{Positions.Format(batch.From)}~{Positions.Format(batch.Next)}~{batch.Group}";
        var ends = new LogPosition(batch.Next, round.Fetched.Epochs).Only(batch.Next.Keys);
        var state = round.State with { Served = round.ServedAfter(), Starts = await StartsAsync(round) };
        if (!await leases.TryTakeAsync(receipt, batch.LogId, ends, visibility, _owner?.Suffix, state))
        {
            return null;
        }

        // Another consumer may have leased and acknowledged the partitions during the fetch.
        if ((await CommittedAsync(batch)).All(each => each.Value == batch.From[each.Key]))
        {
            return receipt;
        }

        await leases.ReleaseAsync(receipt, batch.LogId, []);
        return null;
    }

    private async Task<Dictionary<int, long>> StartsAsync(Round round)
    {
        var uncommitted = round.Committed.Where(each => each.Value < 0).Select(each => each.Key);
        int[] unknown = [.. uncommitted.Except(round.State.Starts.Keys).Except(round.State.Reached.Keys)];
        return round.State.Starts.Concat(await topics.Log.StartsAsync(topic, unknown)).ToDictionary();
    }

    private async Task<bool> IsOnCurrentLogAsync(Delivery batch) =>
        batch.LogId is null || (await topics.RefreshAsync(topic))?.LogId == batch.LogId;

    private async Task<Dictionary<int, long>> CommittedAsync(Delivery batch) =>
        (await topics.Groups.CommittedAsync(batch.Group, topic, [.. batch.Next.Keys])).Offsets;

    /// <summary>The check asks every broker, so it is left out for a group that has committed.</summary>
    private async Task RequireConsumerGroupAsync(string group, Dictionary<int, long> committed, GroupState state)
    {
        var isNew = state.Reached.Count == 0 && committed.Values.All(offset => offset < 0);
        if (isNew && await topics.Groups.IsOtherTypeAsync(group))
        {
            throw Plan.Refuse($"'{group}' is a share group, or another group that accepts no commits. Use another group.");
        }
    }

    private async Task<GroupMembership> RequireNoMembersAsync(string group)
    {
        var membership = await topics.Groups.MembershipAsync(group);
        if (membership == GroupMembership.Current)
        {
            throw Plan.Refuse($"The group '{group}' has other members, so its offsets were not changed. Stop those consumers, or use another group.");
        }

        return membership;
    }

    private sealed record Round(TopicLayout Layout, Dictionary<int, long> Committed, RecordBatch Fetched, GroupState State)
    {
        public string? RenewalWarning { get; init; }

        /// <summary>
        /// Only the partition with most of the batch has had its turn. A batch with all waiting records ends the turns.
        /// </summary>
        public int[] ServedAfter()
        {
            var largest = Fetched.Records.CountBy(record => record.Partition).OrderByDescending(each => each.Value).Take(1);
            return Fetched.IsPartial ? [.. State.Served, .. largest.Select(each => each.Key)] : [];
        }
    }

    private sealed record Delivery(string Group, string? LogId, Dictionary<int, long> From, Dictionary<int, long> Next);
}
