using Quorate.Gateway.Adapters;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Queues;

namespace Quorate.Gateway.Streaming;

/// <summary>Delivers the records of a topic to a consumer group, at least once.</summary>
/// <remarks>
/// A batch starts at the group's committed offsets, and its acknowledgement commits the offsets after it. No commit can therefore skip a record.
/// The gateway keeps no state in memory and never joins the group. <see cref="PartitionLeases"/> only prevent concurrent delivery.
/// </remarks>
internal sealed class GroupConsumer(
    SystemTopics topics, string system, string topic, ClusterClient cluster, TimeProvider time, HttpContext context)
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

        using var admitted = topics.Consumers.Take(context.Rights());
        if (topics.Log is IEntryLog log)
        {
            var consumer = new EntryConsumer(group, Receipts.NewNonce(_owner), () => NoteCreated(group));
            return await PollAsync(() => log.ConsumeAsync(topic, consumer, max, MaxBatchBytes, visibility, encoding), waitMs, cancel);
        }

        var leases = new PartitionLeases(cluster, time, system, topic, group);
        var end = RealTime.Clock.GetTickCount() + waitMs;
        for (var conflicts = 0; ;)
        {
            var roundMs = (int)Math.Clamp(end - RealTime.Clock.GetTickCount(), 0, RoundMs);
            var (layout, committed, fetched, lost) =
                await topics.WithLayoutAsync(topic, shared => ReadAsync(shared, leases, group, max, roundMs, cancel));
            var warning = ReadWarnings.Join(layout.Warning, fetched.Warning);
            cancel.ThrowIfCancellationRequested();
            int[] read = [.. fetched.Records.Select(record => record.Partition).Union(fetched.Jumps.Select(jump => jump.Partition))];
            if (read.Length > 0)
            {
                var decode = await topics.DecoderAsync(topic, fetched.Records);
                var batch = new Delivery(group, layout.LogId, committed.Only(read), fetched.Next.Only(read));
                if (await TryLeaseAsync(leases, batch, visibility) is { } receipt)
                {
                    var records = fetched.Records.ConvertAll(record => decode(record).AddTo(RecordFormat.ViewOf(record, encoding)));
                    return new(records, receipt, [.. lost.Concat(fetched.Jumps).Select(jump => jump.ToView())], warning);
                }

                // Another consumer was first. Other partitions can still have records.
                if (conflicts++ < layout.Partitions.Length)
                {
                    continue;
                }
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
            return acknowledged;
        }

        var batch = receipt?.Split('~', 4) is [var head, var start, var end, [_, ..] name]
            && Positions.Parse(start) is { } from && Positions.Parse(end) is { Count: > 0 } next
            ? new Delivery(Names.Require("receipt", name), head.Split('.').ElementAtOrDefault(1), from.Only(next.Keys), next)
            : throw new InvalidArgumentException("receipt", "'receipt' must be the receipt of a consumed batch.");
        context.NoteParts([Routes.OfSystem(system, "groups", batch.Group)]);
        using var share = topics.RequestShares.Take(context.Rights());
        using var admitted = await SystemTopics.AdmitAsync(topics.Requests, "requests", cancel);
        var leases = new PartitionLeases(cluster, time, system, topic, batch.Group);
        if (!await IsOnCurrentLogAsync(batch))
        {
            throw Stale(receipt, "The topic was deleted or created again since the batch was delivered.");
        }

        var (isLeased, isRevoked) = await leases.FindAsync(receipt, cancel);
        var committed = await CommittedAsync(batch);

        // An earlier attempt may have committed some of the partitions.
        if (isLeased && committed.All(each => each.Value == batch.From[each.Key] || each.Value == batch.Next[each.Key]))
        {
            await RequireNoMembersAsync(batch.Group);
            await topics.Groups.CommitAsync(batch.Group, topic, batch.Next);
            await leases.ReleaseAsync(receipt);
        }
        else if (isLeased)
        {
            await leases.RevokeAsync(receipt);
            throw Stale(receipt);
        }
        else if (!committed.All(each => IsRepeated(each.Key, each.Value)))
        {
            throw Stale(receipt);
        }

        return new(batch.Group, Positions.Format(batch.Next));

        // Later batches may have been committed since the first acknowledgement.
        bool IsRepeated(int partition, long offset) =>
            offset != batch.From[partition]
                && (offset == batch.Next[partition] || (offset > batch.Next[partition] && !isRevoked));
    }

    /// <summary>Reads the partitions that no batch has leased, from their committed offsets.</summary>
    private async Task<Round> ReadAsync(
        TopicLayout layout, PartitionLeases leases, string group, int max, int waitMs, CancellationToken cancel)
    {
        await RequireNoMembersAsync(group);
        var (taken, lost) = await leases.TakenAsync(layout.LogId, cancel);
        int[] free = [.. layout.Partitions.Except(layout.Offline).Except(taken)];
        if (free.Length == 0)
        {
            return new(layout, [], new([], [], []), lost);
        }

        var committed = await topics.Groups.CommittedAsync(group, topic, free);
        var request = new FetchRequest(topic, committed, max, MaxBatchBytes, waitMs) { LogId = layout.LogId, BlockedMs = 0 };
        return new(layout, committed, await topics.Log.FetchAsync(request), lost);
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

    private async Task<ConsumedRecords> PollAsync(Func<Task<ConsumedRecords>> consume, long waitMs, CancellationToken cancel)
    {
        for (var end = RealTime.Clock.GetTickCount() + waitMs; ; await Task.Delay(IEntryLog.Poll, RealTime.Clock, cancel))
        {
            topics.Detached.ThrowIfCancellationRequested();
            var batch = await consume();
            if (batch.Records.Count + batch.Missed.Count > 0 || RealTime.Clock.GetTickCount() >= end)
            {
                return batch;
            }
        }
    }

    /// <returns>The receipt; null if another consumer has received the records, or the topic was created again.</returns>
    private async Task<string?> TryLeaseAsync(PartitionLeases leases, Delivery batch, TimeSpan visibility)
    {
        if (!await IsOnCurrentLogAsync(batch))
        {
            return null;
        }

        // Release 0.3.0 does not parse the first part of a receipt.
        var head = batch.LogId is null ? Receipts.NewNonce(_owner) : $"{Receipts.NewNonce(_owner)}.{batch.LogId}";
        var receipt = $"{head}~{Positions.Format(batch.From)}~{Positions.Format(batch.Next)}~{batch.Group}";
        if (!await leases.TryTakeAsync(receipt, batch.LogId, batch.Next, visibility, _owner?.Suffix))
        {
            return null;
        }

        // Another consumer may have leased and acknowledged the partitions during the fetch.
        if ((await CommittedAsync(batch)).All(each => each.Value == batch.From[each.Key]))
        {
            return receipt;
        }

        await leases.ReleaseAsync(receipt);
        return null;
    }

    private async Task<bool> IsOnCurrentLogAsync(Delivery batch) =>
        batch.LogId is null || (await topics.RefreshAsync(topic))?.LogId == batch.LogId;

    private Task<Dictionary<int, long>> CommittedAsync(Delivery batch) => topics.Groups.CommittedAsync(batch.Group, topic, [.. batch.Next.Keys]);

    private async Task RequireNoMembersAsync(string group)
    {
        if (await topics.Groups.HasMembersAsync(group))
        {
            throw Plan.Refuse($"The group '{group}' has other members, so its offsets were not changed. Stop those consumers, or use another group.");
        }
    }

    private sealed record Round(TopicLayout Layout, Dictionary<int, long> Committed, RecordBatch Fetched, List<OffsetJump> Lost);

    private sealed record Delivery(string Group, string? LogId, Dictionary<int, long> From, Dictionary<int, long> Next);
}
