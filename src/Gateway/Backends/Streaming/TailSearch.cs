using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Selects the records of one tail, counts its progress, and knows where it ends.</summary>
/// <exception cref="InvalidArgumentException">An option is not valid.</exception>
internal sealed class TailSearch(TailOptions options)
{
    private const string Truncated = "The topic was truncated or created again during the search.";

    private readonly RecordFilter _filter = new(options);
    private readonly string _encoding = RecordFormat.RequireEncoding(options.Encoding, "encoding") ?? RecordEncodings.Json;
    private Dictionary<int, long> _ends = [];
    private string? _until;
    private long _scanned;
    private DateTimeOffset? _newestSince;
    private bool _isUntilObsolete;

    /// <summary>Whether the tail has an end.</summary>
    public bool IsBounded => options.Until is not null || options.To is not null;

    /// <summary>The timestamps that are delivered; null for all.</summary>
    public TimestampRange? Range { get; private set; } =
        options.To is { } to ? new(options.From?.ToUnixTimeMilliseconds() ?? 0, to.ToUnixTimeMilliseconds()) : null;

    /// <inheritdoc cref="TailProgress.Unreached"/>
    public string? Unreached { get; private set; }

    /// <summary>Finds the start of the option <c>newest</c>.</summary>
    public async Task<Dictionary<int, long>> NewestAsync(IRecordLog log, string topic, Dictionary<int, long> ends)
    {
        var newest = options switch
        {
            { From: not null } or { Position: not null } => throw Invalid("newest", "cannot be combined with 'position' or 'from'"),
            { Newest: >= 1 and <= RecordProducer.MaxRecords and int count } =>
                await log.NewestAsync(topic, ends.Only(ends.Keys.Where(IsRead)), count),
            _ => throw Invalid("newest", $"must be 1 to {RecordProducer.MaxRecords}, but is {options.Newest}"),
        };
        Unreached = newest.Unreached;
        _newestSince = newest.Since;
        return ends.ToDictionary(
            end => end.Key, end => Math.Min(newest.Offsets.GetValueOrDefault(end.Key, end.Value), end.Value));
    }

    /// <summary>Continues an earlier tail, whose caller no longer sends the times.</summary>
    /// <param name="isReplaced">Whether the position belongs to another log. The offsets of <c>until</c> then do too.</param>
    public void Resume(TimestampRange? range, bool isReplaced)
    {
        if (range is not null && IsBounded)
        {
            Range = range with { ToMs = Range?.ToMs ?? range.ToMs };
        }

        _isUntilObsolete = isReplaced;
    }

    /// <param name="ends">The ends of the partitions now.</param>
    /// <param name="blocked">The partitions whose end is an open transaction.</param>
    public async Task StartAsync(IRecordLog log, string topic, TopicLayout layout, Dictionary<int, long> ends, int[] blocked)
    {
        var until = options switch
        {
            { Until: not null, To: not null } => throw Invalid("to", "cannot be combined with 'until'"),
            { From: { } start, To: { } end } when end < start => throw Invalid("to", "must not be before 'from'"),
            { To: { } time } => await log.BeforeAsync(topic, ends.Only(ends.Keys.Where(IsRead)), time),
            { Until: null or TailOptions.End } => new FoundOffsets(ends),
            _ when _isUntilObsolete => new FoundOffsets(ends),
            _ => new FoundOffsets(Positions.Parse(LogCursor.Parse(options.Until).Position!)
                ?? throw Invalid("until", $"must be end, or a position such as 0:17,1:4, but is '{options.Until}'")),
        };
        RecordProducer.RequirePartitions(layout, "until", until.Offsets.Keys);
        _ends = until.Offsets.Where(end => IsRead(end.Key))
            .ToDictionary(end => end.Key, end => Math.Min(end.Value, ends.At(end.Key)));
        _until = IsBounded ? Positions.Format(_ends) : null;

        var wantsAll = options.Until is null or TailOptions.End || _isUntilObsolete;
        var hidden = blocked.Where(each => IsRead(each) && (wantsAll || until.Offsets.At(each) > ends[each]));
        Unreached = ReadWarnings.Join(Unreached, until.Unreached, ReadWarnings.OpenTransactions(ends.Only(hidden)));
    }

    /// <summary>The offset that the tail does not pass.</summary>
    public long LimitOf(int partition) => IsBounded ? _ends.GetValueOrDefault(partition) : long.MaxValue;

    /// <summary>The partitions that have not reached their ends.</summary>
    public int[] Unfinished(Dictionary<int, long> position) => [.. from end in _ends where Math.Max(position.At(end.Key), 0) < end.Value select end.Key];

    /// <summary>Ends a partition that was truncated, because it no longer reaches its earlier end.</summary>
    public void Abandon(int partition)
    {
        if (_ends.Remove(partition) && IsBounded && Unreached?.Contains(Truncated, StringComparison.Ordinal) != true)
        {
            Unreached = ReadWarnings.Join(Unreached, Truncated);
        }
    }

    public void AbandonAll()
    {
        foreach (var partition in _ends.Keys.ToList())
        {
            Abandon(partition);
        }
    }

    /// <returns>The record in the requested encoding; null if it does not match.</returns>
    public SystemRecord? Select(RawRecord record, SystemRecord view)
    {
        if (record.Offset >= LimitOf(record.Partition))
        {
            return null;
        }

        _scanned++;
        view = _filter.Types.AddTo(view, record);
        return !IsInTime(record) || !_filter.Matches(record, view) ? null
            : _encoding == RecordEncodings.Json ? view
            : RecordFormat.ViewOf(record, _encoding) with { DecodedKey = view.DecodedKey, DecodedValue = view.DecodedValue };
    }

    public TailProgress ProgressAt(Dictionary<int, long> position)
    {
        var remaining = _ends.Sum(end => Math.Max(end.Value - Math.Max(position.At(end.Key), 0), 0));
        return new(_scanned, remaining, _until, IsBounded && remaining == 0, _filter.Undecoded, _filter.UndecodedReason)
        {
            Unreached = Unreached,
        };
    }

    private static InvalidArgumentException Invalid(string field, string rule) => new(field, $"'{field}' {rule}.");

    /// <summary>
    /// Timestamps need not grow with the offsets. Records that were written after the start are newest whatever their time.
    /// </summary>
    private bool IsInTime(RawRecord record) => record.At is not { } at
        || (Range?.Contains(at) != false && !(at < _newestSince && record.Offset < _ends.GetValueOrDefault(record.Partition)));

    private bool IsRead(int partition) => options.Partition is null || options.Partition == partition;
}
