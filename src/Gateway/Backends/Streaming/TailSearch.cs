using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Streaming;

/// <summary>Selects the records of one tail, counts its progress, and knows where it ends.</summary>
/// <exception cref="InvalidArgumentException">An option is not valid.</exception>
internal sealed class TailSearch(TailOptions options)
{
    private readonly RecordFilter _filter = new(options);
    private readonly string _encoding = RecordFormat.RequireEncoding(options.Encoding, "encoding") ?? RecordEncodings.Json;
    private Dictionary<int, long> _ends = [];
    private string? _until;
    private long _scanned;

    /// <summary>Whether the tail has an end.</summary>
    public bool IsBounded => options.Until is not null || options.To is not null;

    /// <summary>Finds the start of the option <c>newest</c>.</summary>
    public async Task<(Dictionary<int, long> Start, string? Warning)> NewestAsync(IRecordLog log, string topic, Dictionary<int, long> ends)
    {
        var (starts, warning) = options switch
        {
            { From: not null } or { Position: not null } => throw Invalid("newest", "cannot be combined with 'position' or 'from'"),
            { Newest: >= 1 and <= RecordProducer.MaxRecords and int count } => await log.NewestAsync(topic, [.. ends.Keys.Where(IsRead)], count),
            _ => throw Invalid("newest", $"must be 1 to {RecordProducer.MaxRecords}, but is {options.Newest}"),
        };
        return (ends.ToDictionary(end => end.Key, end => Math.Min(starts.GetValueOrDefault(end.Key, end.Value), end.Value)), warning);
    }

    /// <param name="ends">The ends of the partitions now.</param>
    public async Task StartAsync(IRecordLog log, string topic, TopicLayout layout, Dictionary<int, long> ends)
    {
        var until = options switch
        {
            { Until: not null, To: not null } => throw Invalid("to", "cannot be combined with 'until'"),
            { From: { } start, To: { } end } when end < start => throw Invalid("to", "must not be before 'from'"),
            { To: { } time } => await log.OffsetsAsync(topic, layout.Partitions, time),
            { Until: null or TailOptions.End } => ends,
            _ => Positions.Parse(options.Until) ?? throw Invalid("until", $"must be end, or a position such as 0:17,1:4, but is '{options.Until}'"),
        };
        RecordProducer.RequirePartitions(layout, "until", until.Keys);
        _ends = until.Where(end => IsRead(end.Key)).ToDictionary(end => end.Key, end => Math.Min(end.Value, ends.At(end.Key)));
        _until = IsBounded ? Positions.Format(_ends) : null;
    }

    /// <summary>The offset that the tail does not pass.</summary>
    public long LimitOf(int partition) => IsBounded ? _ends.GetValueOrDefault(partition) : long.MaxValue;

    /// <summary>The partitions that have not reached their ends.</summary>
    public int[] Unfinished(Dictionary<int, long> position) => [.. from end in _ends where Math.Max(position.At(end.Key), 0) < end.Value select end.Key];

    /// <summary>Ends a partition that was truncated, because it no longer reaches its earlier end.</summary>
    public void Abandon(int partition) => _ends.Remove(partition);

    /// <returns>The record in the requested encoding; null if it does not match.</returns>
    public SystemRecord? Select(RawRecord record, SystemRecord view)
    {
        if (record.Offset >= LimitOf(record.Partition))
        {
            return null;
        }

        _scanned++;
        return !_filter.Matches(view) ? null
            : _encoding == RecordEncodings.Json ? view
            : RecordFormat.ViewOf(record, _encoding) with { DecodedKey = view.DecodedKey, DecodedValue = view.DecodedValue };
    }

    public TailProgress ProgressAt(Dictionary<int, long> position)
    {
        var remaining = _ends.Sum(end => Math.Max(end.Value - Math.Max(position.At(end.Key), 0), 0));
        return new(_scanned, remaining, _until, IsBounded && remaining == 0, _filter.Undecoded, _filter.UndecodedReason);
    }

    private static InvalidArgumentException Invalid(string field, string rule) => new(field, $"'{field}' {rule}.");

    private bool IsRead(int partition) => options.Partition is null || options.Partition == partition;
}
