using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>
/// Shares what Redis does not report: when its counters grew, and which replicas it had before they failed.
/// </summary>
internal sealed class RedisPast
{
    private Observations<ServerPast>? _stored;

    /// <summary>Applies the stored observations, once for each version.</summary>
    /// <param name="serverAt">Finds or adds a server, given the time at which its system listed it.</param>
    public void Restore(Reading reading, Func<string, DateTimeOffset, RedisNode> serverAt)
    {
        var earlier = _stored;
        _stored = reading.Servers.Stored();
        var age = reading.At - _stored?.At;
        if (_stored is null || _stored.At == earlier?.At || age > TimeSpan.FromMinutes(SystemMember.EvictionMinutes))
        {
            return;
        }

        foreach (var (address, past) in _stored.Items)
        {
            var server = serverAt(address, past.NamedAt ?? _stored.At);
            server.SaidPrimary ??= past.Primary;
            server.SharedOffset = past.Offset;
            foreach (var (name, count) in past.Counts)
            {
                server.Writes.Counts.GetValueOrDefault(name)?.Adopt(count, age.GetValueOrDefault());
            }
        }
    }

    public void Share(Reading reading, IEnumerable<RedisNode> servers)
    {
        var items = new Dictionary<string, ServerPast>();
        foreach (var server in servers)
        {
            var counts = server.Writes.Counts.Where(each => each.Value.Past is not null)
                .ToDictionary(each => each.Key, each => each.Value.Past!);
            if (server.NamedAt < reading.At)
            {
                items[server.Address] = new(counts, server.NamedAt, server.Primary, server.Offset);
            }
            else if (counts.Count > 0)
            {
                items[server.Address] = new(counts);
            }
        }

        reading.Servers.Offer(_stored, new(reading.At, items));
    }
}
