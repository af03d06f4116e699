using System.Runtime.CompilerServices;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>One tail. It reads by itself while it is behind the <see cref="SharedReader"/>, and then follows that reader. It commits nothing.</summary>
internal sealed class TailViewer(SystemTopics topics, string topic, TailOptions options, Rights rights)
{
    /// <summary>How often the position is sent while the filter rejects every record.</summary>
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(1);

    private readonly TailSearch _search = new(options);
    private Dictionary<int, long> _position = [];
    private Dictionary<int, long> _epochs = [];
    private Dictionary<int, long> _resumedAt = [];
    private string? _logId;

    /// <summary>Only the first step can reject the request. The tail ends when the system is detached.</summary>
    public async IAsyncEnumerable<TailMessage> FollowAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        using var admitted = topics.Viewers.Take(rights);
        using var tailed = topics.TailedTopics.Join(rights, topic);
        var (ends, sent) = await SystemProblems.OrRefusedAsync(StartAsync(cancel));
        var reader = topics.Join(topic, _logId, ends);
        try
        {
            NoteIssued(sent);
            yield return sent;
            var sentAt = topics.Time.GetTimestamp();
            var isStalled = false;
            var (number, behind) = reader.Locate(_position);
            while (!topics.Detached.IsCancellationRequested && !sent.Progress.IsComplete)
            {
                TailBatch batch;
                if (_search.IsBounded)
                {
                    // The shared reader could skip records for a faster viewer, so a tail with an end never follows it.
                    using var turn = await SystemTopics.AdmitAsync(topics.CatchUps, "viewers", cancel);
                    batch = await reader.FetchAsync(PositionIn(_search.Unfinished(_position)), addsPartitions: false);
                }
                else if (behind.Length > 0)
                {
                    using var turn = await SystemTopics.AdmitAsync(topics.CatchUps, "viewers", cancel);
                    batch = await reader.FetchAsync(PositionIn(isStalled ? _position.Keys : behind), addsPartitions: isStalled);

                    // A partition that cannot be read must not stop those that have caught up.
                    isStalled |= batch.Warning is not null;
                }
                else
                {
                    (number, batch) = await reader.ReadAsync(number, _position, cancel);
                    number++;
                    behind = Unverified(batch);
                    if (behind.Length > 0)
                    {
                        continue;
                    }
                }

                TailMessage message;
                if (batch.Replacement is { } layout)
                {
                    Leave(sent);
                    _search.AbandonAll();
                    message = MessageOf([], Restart(layout), layout.Warning);
                    reader = topics.Join(topic, _logId, new(_position));
                }
                else
                {
                    message = Advance(batch);
                }

                if (behind.Length > 0 || batch.Replacement is not null)
                {
                    (number, behind) = reader.Locate(_position);
                }

                if (message.Records.Count + message.Missed.Count > 0 || message.Warning != sent.Warning || message.Progress.IsComplete
                    || (message.Position != sent.Position && topics.Time.GetElapsedTime(sentAt) >= ProgressInterval))
                {
                    yield return sent = message;
                    sentAt = topics.Time.GetTimestamp();
                }
            }
        }
        finally
        {
            Leave(sent);
        }
    }

    private async Task<(Dictionary<int, long> Ends, TailMessage First)> StartAsync(CancellationToken cancel)
    {
        using var share = topics.RequestShares.Take(rights);
        using var admitted = await SystemTopics.AdmitAsync(topics.Requests, "requests", cancel);
        return await topics.WithLayoutAsync(topic, StartInAsync);
    }

    private async Task<(Dictionary<int, long> Ends, TailMessage First)> StartInAsync(TopicLayout layout)
    {
        var cursor = LogCursor.Parse(options.Position);

        // A bare position with a partition filter usually addresses one record, and does not resume a tail.
        var expected = cursor.LogId
            ?? (cursor.Position is { } bare && options.Partition is null ? topics.LogOfIssued(topic, bare) : null);
        if (expected is not null && expected != layout.LogId)
        {
            layout = await topics.RefreshAsync(topic) ?? layout;
        }

        _logId = layout.LogId;
        RecordProducer.RequirePartitions(layout, "partition", options.Partition is { } only ? [only] : []);
        var (ends, blocked) = _search.IsBounded
            ? await topics.Log.StableEndsAsync(topic, layout.Partitions)
            : (await topics.EndsAsync(topic, layout), []);
        _position = await FindStartAsync(cursor.Position, layout, ends);
        _epochs = cursor.Epochs.Where(each => _position.ContainsKey(each.Key)).ToDictionary();
        _resumedAt = _position.Only(_epochs.Keys);
        var isReplaced = expected is not null && expected != layout.LogId;
        var missed = isReplaced ? Restart(layout) : [];
        RecordProducer.RequirePartitions(layout, "position", _position.Keys);

        // The shared ends can be a second old. A position beyond the current end belongs to a topic that was truncated or created again.
        ends = Beyond().Count > 0 ? await topics.Log.OffsetsAsync(topic, layout.Partitions, time: null) : ends;
        foreach (var jump in Beyond())
        {
            missed.Add(jump.ToView());
            _position[jump.Partition] = jump.To;
        }

        _search.Resume(cursor.Range, isReplaced);
        await _search.StartAsync(topics.Log, topic, layout, ends, blocked);
        await CompletePositionAsync(layout);
        return (ends, MessageOf([], missed, ReadWarnings.Join(layout.Warning, _search.IsBounded ? null : _search.Unreached)));

        List<OffsetJump> Beyond() => [.. from each in _position where each.Value > ends.At(each.Key) select new OffsetJump(each.Key, each.Value, 0)];
    }

    /// <summary>
    /// A position without an offset cannot show a later deletion, and one without an epoch cannot show a truncation.
    /// </summary>
    private async Task CompletePositionAsync(TopicLayout layout)
    {
        var read = layout.Partitions.Where(partition => (options.Partition ?? partition) == partition).ToList();
        if (_logId is not null && !_search.IsBounded)
        {
            var unknown = _position.Only(read.Except(_epochs.Keys).Where(partition => _position.At(partition) > 0));
            _epochs = _epochs.Concat(await topics.EpochsAsync(topic, _logId, unknown)).ToDictionary();
        }

        _position = _position.Concat(await topics.StartsAsync(topic, _logId, [.. read.Except(_position.Keys)])).ToDictionary();
    }

    private async Task<Dictionary<int, long>> FindStartAsync(
        string? position, TopicLayout layout, Dictionary<int, long> ends) => options switch
    {
        { Newest: not null } => await _search.NewestAsync(topics.Log, topic, ends),
        { From: not null, Position: not null } => throw new InvalidArgumentException("from", "'from' and 'position' cannot be combined."),
        { From: { } time } => await topics.Log.OffsetsAsync(topic, layout.Partitions, time),
        { Position: null } when _search.IsBounded => [],
        { Position: null or Positions.Latest } => new(ends),
        _ when long.TryParse(position, NumberStyles.None, null, out var offset) =>
            ends.ToDictionary(end => end.Key, end => Math.Min(offset, end.Value)),
        _ => Positions.Parse(position!) ?? throw new InvalidArgumentException(
            "position", $"'position' must be earliest, latest, an offset, or a position such as 0:17,1:4, but is '{options.Position}'."),
    };

    /// <summary>Moves to the beginning of a topic that has replaced the one of the position.</summary>
    private List<MissedRecords> Restart(TopicLayout layout)
    {
        var left = _position.Count > 0 ? _position : new() { [0] = 0 };
        _position = layout.Partitions.ToDictionary(partition => partition, _ => 0L);
        _epochs = [];
        _logId = layout.LogId;
        return [.. left.OrderBy(each => each.Key).Select(each => new OffsetJump(each.Key, Math.Max(each.Value, 0), 0).ToView())];
    }

    private void Leave(TailMessage last)
    {
        topics.Leave(topic, _logId);
        NoteIssued(last);
    }

    private void NoteIssued(TailMessage message)
    {
        if (_logId is not null && message.Position != Positions.Earliest)
        {
            topics.NoteIssued(topic, message.Position, _logId);
        }
    }

    private LogPosition PositionIn(IEnumerable<int> partitions) => new LogPosition(_position, _epochs).Only(partitions);

    /// <summary>
    /// The partitions with a new leader in which the shared reader has checked another position for a truncation.
    /// </summary>
    private int[] Unverified(TailBatch batch)
    {
        return [.. _epochs.Where(each => batch.NextEpochs.At(each.Key) > each.Value && IsDoubtful(each.Key)).Select(each => each.Key)];

        bool IsDoubtful(int partition)
        {
            var own = _position.At(partition);
            var isChecked = batch.From.At(partition) == own && batch.FromEpochs.At(partition) == _epochs[partition];
            return !isChecked && batch.From.At(partition) <= own && own < batch.Next.At(partition);
        }
    }

    private void AdvanceEpoch(TailBatch batch, int partition, long before)
    {
        var position = _position[partition];
        if (position == before && _epochs.ContainsKey(partition))
        {
            return;
        }

        // After skipped records, the earlier epoch would report a truncation.
        if (before < batch.From.At(partition))
        {
            _epochs.Remove(partition);
        }

        // A search can end within the batch.
        var epoch = position == batch.Next[partition]
            ? batch.NextEpochs.At(partition)
            : batch.Records.LastOrDefault(each => each.Raw.Partition == partition && each.Raw.Offset < position).Raw?.Epoch ?? -1;
        if (epoch >= 0 && position <= batch.Next[partition])
        {
            _epochs[partition] = epoch;
        }
    }

    private TailMessage Advance(TailBatch batch)
    {
        List<MissedRecords> missed =
        [
            .. from start in batch.From
               let own = Math.Max(_position.At(start.Key), 0)
               where own < start.Value
               select new MissedRecords($"{start.Key}:{own}", $"{start.Key}:{start.Value}", "slow"),
        ];
        foreach (var jump in batch.Jumps.Where(jump => jump.To < jump.From || _position.At(jump.Partition) < jump.To))
        {
            missed.Add(jump.ToView());
            _position[jump.Partition] = jump.To;

            // The search has read its ends after a truncation that its cursor reveals.
            var isEarlier = jump.IsRewritten && jump.From == _resumedAt.At(jump.Partition)
                && options.Until is null or TailOptions.End;
            if (jump.To < jump.From && !isEarlier)
            {
                _search.Abandon(jump.Partition);
            }
        }

        List<SystemRecord> records =
        [
            .. batch.Records.Where(each => each.Raw.Offset >= _position.At(each.Raw.Partition))
                .Select(each => _search.Select(each.Raw, each.View)).OfType<SystemRecord>(),
        ];
        foreach (var (partition, next) in batch.Next)
        {
            var before = _position.At(partition);
            _position[partition] = Math.Max(before, Math.Min(next, _search.LimitOf(partition)));
            AdvanceEpoch(batch, partition, before);
        }

        return MessageOf(records.SequenceEqual(batch.Views, ReferenceEqualityComparer.Instance) ? batch.Views : records, missed, batch.Warning);
    }

    private TailMessage MessageOf(IReadOnlyList<SystemRecord> records, List<MissedRecords> missed, string? warning)
    {
        var position = Positions.Format(_position);
        return new(records, position, missed, _search.IsBounded ? ReadWarnings.Join(warning, _search.Unreached) : warning)
        {
            Progress = _search.ProgressAt(_position),
            Cursor = new LogCursor(position, _logId, _search.Range) { Epochs = _epochs }.Format(),
        };
    }
}
