using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Gateway.Hosting;

/// <summary>One kind of what gateways agree on through the replicated state, as JSON.</summary>
internal sealed class SharedRecords<T>(string prefix)
    where T : class
{
    /// <summary>From this gateway's copy of the state, by name.</summary>
    public Dictionary<string, Shared<T>> Read(ClusterClient cluster) => cluster.Peek(state => state.GatewayRecords.Range(prefix).ToList())
        .ToDictionary(record => record.Name[prefix.Length..], record => new Shared<T>(JsonSerializer.Deserialize<T>(record.Value.Span, ContractJson.Options)!, record.Revision));

    /// <summary>As <see cref="Read"/>, but null while the mirror replays the log.</summary>
    public Dictionary<string, Shared<T>>? ReadCurrent(ClusterClient cluster) =>
        !cluster.IsReplaying && Read(cluster) is var records && !cluster.IsReplaying ? records : null;

    /// <param name="value">Null deletes it.</param>
    /// <param name="expected">As in <see cref="GatewayRecordPut"/>.</param>
    public GatewayRecordPut Put(string name, T? value, long expected = -1) => new(prefix + name, value is null ? [] : JsonSerializer.SerializeToUtf8Bytes(value, ContractJson.Options), expected);

    /// <returns>False when it has another revision; null when the cluster does not take it now.</returns>
    public async Task<bool?> TryPutAsync(ClusterClient cluster, string name, T? value, long expected, CancellationToken cancel)
    {
        try
        {
            var isAvailable = cluster is { HasLeader: true, IsReplaying: false };
            return (!isAvailable ? null : await cluster.ExecuteAsync(Put(name, value, expected), WriteOptions.None, cancel)) switch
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
}

/// <param name="Revision">0: the cluster does not have it.</param>
internal sealed record Shared<T>(T Value, long Revision);

/// <summary>That something happened, and when.</summary>
internal sealed record Stamp(DateTimeOffset At);
