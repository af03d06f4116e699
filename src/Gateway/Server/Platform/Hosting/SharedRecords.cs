using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Gateway.Hosting;

/// <summary>One kind of what gateways agree on through the replicated state, as JSON.</summary>
internal sealed class SharedRecords<T>(string prefix)
    where T : class
{
    /// <summary>From this gateway's copy of the state, by name.</summary>
    public Dictionary<string, Shared<T>> Read(ClusterClient cluster) => Parse(Range(cluster));

    /// <summary>As <see cref="Read"/>, but null while the mirror replays the log.</summary>
    public Dictionary<string, Shared<T>>? ReadCurrent(ClusterClient cluster) => CurrentRange(cluster) is { } records ? Parse(records) : null;

    /// <summary>The function is like <see cref="ReadCurrent"/>, but also returns null if nothing has changed since its last result. Not thread-safe.</summary>
    public Func<ClusterClient, Dictionary<string, Shared<T>>?> Watch()
    {
        List<GatewayRecord>? seen = null;
        return cluster =>
        {
            if (CurrentRange(cluster) is not { } records || seen?.SequenceEqual(records) == true)
            {
                return null;
            }

            (var parsed, seen) = (Parse(records), records);
            return parsed;
        };
    }

    /// <param name="value">Null deletes it.</param>
    /// <param name="expected">As in <see cref="GatewayRecordPut"/>.</param>
    public GatewayRecordPut Put(string name, T? value, long expected = -1) => new(prefix + name, value is null ? [] : JsonSerializer.SerializeToUtf8Bytes(value, ContractJson.Options), expected);

    /// <returns>False when it has another revision; null when the cluster does not take it now.</returns>
    public async Task<bool?> TryPutAsync(ClusterClient cluster, string name, T? value, long expected, CancellationToken cancel)
    {
        try
        {
            return (!cluster.IsCurrent() ? null : await cluster.ExecuteAsync(Put(name, value, expected), WriteOptions.None, cancel)) switch
            {
                CommandResult.Done => true,
                GatewayRecordRefused { IsFull: false } => false,
                _ => null,
            };
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException)
        {
            return null;
        }
    }

    private List<GatewayRecord> Range(ClusterClient cluster) => cluster.Peek(state => state.GatewayRecords.Range(prefix).ToList());

    private List<GatewayRecord>? CurrentRange(ClusterClient cluster) =>
        !cluster.IsReplaying && Range(cluster) is var records && !cluster.IsReplaying ? records : null;

    private Dictionary<string, Shared<T>> Parse(List<GatewayRecord> records) => records.ToDictionary(
        record => record.Name[prefix.Length..],
        record => new Shared<T>(JsonSerializer.Deserialize<T>(record.Value.Span, ContractJson.Options)!, record.Revision));
}

/// <param name="Revision">0: the cluster does not have it.</param>
internal sealed record Shared<T>(T Value, long Revision);

/// <summary>That something happened, and when.</summary>
internal sealed record Stamp(DateTimeOffset At);
