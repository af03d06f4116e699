namespace Quorate.Gateway.Kafka;

/// <summary>Measures how fast the offsets of topics or groups advance, over the polls of the last minute.</summary>
internal sealed class OffsetRates
{
    private const int MaxSamples = 16;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private Dictionary<string, List<(DateTimeOffset At, long Sum, int Partitions)>> _samples = [];

    /// <returns>Offsets per second; null until there are two comparable samples.</returns>
    public double? Of(string key) =>
        _samples.GetValueOrDefault(key) is [var first, .., var last] ? Math.Round((last.Sum - first.Sum) / (last.At - first.At).TotalSeconds, 3) : null;

    /// <summary>Starts again if the offsets moved back or other partitions are counted, because the difference is then not traffic.</summary>
    public void Add(string key, IReadOnlyCollection<long> offsets, DateTimeOffset at)
    {
        var sum = offsets.Aggregate(0L, (total, offset) => unchecked(total + offset));
        var samples = _samples[key] = _samples.GetValueOrDefault(key) is [.., var last] known && offsets.Count > 0
            && last.Sum <= sum && last.Partitions == offsets.Count && last.At < at ? known : [];
        samples.Add((at, sum, offsets.Count));
        while (samples.Count > MaxSamples || (samples.Count > 2 && at - samples[0].At > Window))
        {
            samples.RemoveAt(0);
        }
    }

    public void KeepOnly(IEnumerable<string> keys) => _samples = keys.Where(_samples.ContainsKey).Distinct().ToDictionary(key => key, key => _samples[key]);
}
