using Quorate.Gateway.Backends.Adapters;
using Quorate.Server.Platform.Http;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>
/// Reads one log for all its viewers, at the pace of the fastest one. Slower viewers read the batches that it retains.
/// </summary>
internal sealed class SharedReader(SystemTopics topics, string topic, string? logId, Dictionary<int, long> ends)
{
    private const int MaxRetainedBytes = 4 << 20;
    private const int MaxBatchBytes = 64 << 10;
    private const int MaxBatchRecords = 200;
    private const int WaitMs = 1000;

    /// <summary>A transactional producer nearly always has an open transaction, so only a lasting one is reported.</summary>
    private const int BlockedMs = 1000;

    /// <summary>A topic cannot be deleted, created and found by the reader in less time.</summary>
    private const int ReplacementMs = 100;

    /// <summary>The estimated memory of a record or a partition's offsets, beyond the record's bytes.</summary>
    private const int Overhead = 256;

    /// <summary>If a viewer is this many offsets ahead in a partition, all other viewers are slow, and the reader skips to it.</summary>
    private const int MaxLead = 10_000;

    private readonly Lock _gate = new();
    private readonly List<TailBatch> _retained = [];
    private Dictionary<int, long> _next = ends;
    private Dictionary<int, long> _epochs = [];
    private Task _fetching = Task.CompletedTask;
    private long _first;
    private long _bytes;

    /// <summary>Guarded by <see cref="SystemTopics"/>.</summary>
    public int Viewers { get; set; }

    /// <summary>Finds the newest batch that does not start after a viewer's position.</summary>
    /// <returns>Its number; or else the partitions in which the viewer is behind all retained batches.</returns>
    public (long Number, int[] Behind) Locate(Dictionary<int, long> position)
    {
        lock (_gate)
        {
            for (var i = _retained.Count; ; i--)
            {
                int[] behind = [.. from each in i == _retained.Count ? _next : _retained[i].From where position.At(each.Key) < each.Value select each.Key];
                if (behind.Length == 0 || i == 0)
                {
                    return (_first + i, behind);
                }
            }
        }
    }

    /// <summary>Waits for a batch. Returns the oldest retained batch if the requested one was evicted.</summary>
    public async Task<(long Number, TailBatch Batch)> ReadAsync(long number, Dictionary<int, long> position, CancellationToken cancel)
    {
        while (true)
        {
            Task fetching;
            lock (_gate)
            {
                number = Math.Max(number, _first);
                if (number - _first < _retained.Count)
                {
                    return (number, _retained[(int)(number - _first)]);
                }

                if (_fetching.IsCompleted)
                {
                    // The distance between two offsets of a stream says nothing about the records between them.
                    var lead = topics.Log is IEntryLog ? long.MaxValue : MaxLead;
                    var from = _next.ToDictionary(each => each.Key, each => position.At(each.Key) - each.Value > lead ? position[each.Key] : each.Value);
                    var start = new LogPosition(
                        from, _epochs.Where(each => from.At(each.Key) == _next.At(each.Key)).ToDictionary());
                    _fetching = Task.Run(async () => Retain(await FetchAsync(start, addsPartitions: true)), CancellationToken.None);
                }

                fetching = _fetching;
            }

            await fetching.WaitAsync(cancel);
        }
    }

    /// <summary>Reads one batch. A failure is an empty batch with a warning, after a pause.</summary>
    public async Task<TailBatch> FetchAsync(LogPosition start, bool addsPartitions)
    {
        var from = start.Offsets;
        try
        {
            var layout = await topics.LayoutAsync(topic);
            if (await ReplacedAsync(from, layout) is { } before)
            {
                return before;
            }

            from = addsPartitions ? from.Only(layout.Partitions) : from;
            var began = RealTime.Clock.GetTimestamp();
            var waitMs = addsPartitions ? WaitMs : 0;
            var request = new FetchRequest(topic, from, MaxBatchRecords, MaxBatchBytes, waitMs)
            {
                LogId = logId,
                BlockedMs = addsPartitions ? BlockedMs : null,
            };
            var fetched = await topics.Log.FetchCheckedAsync(request, start.Epochs);

            // The library continues at the same offsets in a topic that was created again during the fetch.
            var waitedMs = RealTime.Clock.GetElapsedTime(began).TotalMilliseconds;
            var isSuspect = fetched.Jumps.Count > 0 || (fetched.Records.Count > 0 && waitedMs >= ReplacementMs);
            if (logId is not null && isSuspect && await ReplacedAsync(from, await topics.RefreshAsync(topic)) is { } meanwhile)
            {
                return meanwhile;
            }

            var decoded = fetched.Records.Select(await topics.DecoderAsync(topic, fetched.Records)).ToList();
            return new(
                from, fetched.Next, [.. fetched.Records.Select((record, i) => (record, decoded[i].AddTo(RecordFormat.ViewOf(record))))], fetched.Jumps,
                ReadWarnings.Join(layout.Warning, fetched.Warning),
                fetched.Records.Sum(record => record.Size() + Overhead) + decoded.Sum(each => each.Bytes) + (from.Count * Overhead))
            {
                FromEpochs = start.Epochs,
                NextEpochs = fetched.Epochs,
            };
        }
        catch (Exception error) when (error is SystemFailure or RefusedRequestException)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(WaitMs), topics.Time, topics.Detached)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return new(from, from, [], [], error.Message, from.Count * Overhead)
            {
                FromEpochs = start.Epochs,
                NextEpochs = start.Epochs,
            };
        }
    }

    /// <returns>An empty batch if the layout belongs to another log; otherwise null.</returns>
    private async Task<TailBatch?> ReplacedAsync(Dictionary<int, long> from, TopicLayout? layout)
    {
        // A shared layout can be older than this reader.
        var current = layout is null || layout.LogId == logId ? layout : await topics.RefreshAsync(topic);
        return current is null || current.LogId == logId
            ? null
            : new(from, from, [], [], null, from.Count * Overhead) { Replacement = current };
    }

    private void Retain(TailBatch batch)
    {
        lock (_gate)
        {
            _retained.Add(batch);
            (_next, _bytes) = (batch.Next, _bytes + batch.Bytes);
            _epochs = batch.NextEpochs;
            for (; _bytes > MaxRetainedBytes && _retained.Count > 1; _first++)
            {
                _bytes -= _retained[0].Bytes;
                _retained.RemoveAt(0);
            }
        }
    }
}

/// <summary>All records from one position to the next. Viewers share it and must not change it.</summary>
internal sealed record TailBatch(
    Dictionary<int, long> From, Dictionary<int, long> Next, (RawRecord Raw, SystemRecord View)[] Records, List<OffsetJump> Jumps, string? Warning, int Bytes)
{
    /// <summary>The layout of the topic that now has the reader's name; null while the reader's log exists.</summary>
    public TopicLayout? Replacement { get; init; }

    public Dictionary<int, long> FromEpochs { get; init; } = [];

    public Dictionary<int, long> NextEpochs { get; init; } = [];

    /// <summary>What a viewer sends if it has no filter and begins at <see cref="From"/>.</summary>
    public SharedRecords Views { get; } = new([.. Records.Select(each => each.View)]);
}
