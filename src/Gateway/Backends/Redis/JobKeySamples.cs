using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// The keys that a scan found for <see cref="IJobKeys.Patterns"/> between two polls. Each pattern keeps its own random sample, so unrelated keys that match a
/// broad pattern neither delay the scan nor hide the matches of a narrow one.
/// </summary>
internal sealed class JobKeySamples(IEnumerable<string> patterns)
{
    public const int KeysPerPattern = JobSite.MaxQueues + 1;

    private readonly Lock _gate = new();
    private readonly Sample[] _samples = [.. patterns.Select(pattern => new Sample(new([pattern])))];

    public void Offer(string key)
    {
        foreach (var sample in _samples.Where(each => each.Pattern.Matches(key)))
        {
            lock (_gate)
            {
                // Reservoir sampling: every match has the same chance.
                if (sample.Matches++ < KeysPerPattern)
                {
                    sample.Keys.Add(key);
                }
                else if (Random.Shared.NextInt64(sample.Matches) is < KeysPerPattern and var slot)
                {
                    sample.Keys[(int)slot] = key;
                }
            }
        }
    }

    public HashSet<string> Take()
    {
        lock (_gate)
        {
            HashSet<string> taken = [.. _samples.SelectMany(sample => sample.Keys)];
            Array.ForEach(_samples, sample => (sample.Keys, sample.Matches) = ([], 0));
            return taken;
        }
    }

    private sealed class Sample(KeyPatterns pattern)
    {
        public KeyPatterns Pattern => pattern;

        public List<string> Keys { get; set; } = [];

        public long Matches { get; set; }
    }
}
