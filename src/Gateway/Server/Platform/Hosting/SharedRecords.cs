using System.Text.Json.Serialization.Metadata;
using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Gateway.Hosting;

/// <summary>One kind of what gateways agree on through the replicated state, as JSON.</summary>
/// <remarks>Reads omit a record that cannot be parsed, and report it to <see cref="UnreadableRecords"/>.</remarks>
internal sealed class SharedRecords<T>(string prefix)
    where T : class
{
    /// <summary>From this gateway's copy of the state, by name.</summary>
    public Dictionary<string, Shared<T>> Read(ClusterClient cluster) => Parse(cluster, Range(cluster));

    /// <summary>As <see cref="Read"/>, but null while the mirror replays the log.</summary>
    public Dictionary<string, Shared<T>>? ReadCurrent(ClusterClient cluster) =>
        CurrentRange(cluster) is { } records ? Parse(cluster, records) : null;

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

            seen = records;
            return Parse(cluster, records);
        };
    }

    /// <summary>Changes whenever a record is written or deleted. Nothing is parsed.</summary>
    public (int Count, long Revision) VersionOf(ClusterClient cluster)
    {
        var records = Range(cluster);
        return (records.Count, records.Select(record => record.Revision).DefaultIfEmpty().Max());
    }

    /// <param name="value">Null deletes it.</param>
    /// <param name="expected">As in <see cref="GatewayRecordPut"/>.</param>
    public GatewayRecordPut Put(string name, T? value, long expected = -1) => new(prefix + name, value is null ? [] : JsonSerializer.SerializeToUtf8Bytes(value, ContractJson.Options), expected);

    /// <returns>False when it has another revision; null when the cluster does not take it now, or an unreadable record has its
    /// name.</returns>
    public async Task<bool?> TryPutAsync(ClusterClient cluster, string name, T? value, long expected, CancellationToken cancel)
    {
        if (expected == 0 && UnreadableRecords.Contains(cluster, prefix + name))
        {
            return null;
        }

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

    private Dictionary<string, Shared<T>> Parse(ClusterClient cluster, List<GatewayRecord> records)
    {
        var parsed = new Dictionary<string, Shared<T>>(records.Count);
        foreach (var record in records)
        {
            try
            {
                var value = JsonSerializer.Deserialize<T>(record.Value.Span, StoredJson.Options)
                    ?? throw new JsonException("The record is null.");
                parsed[record.Name[prefix.Length..]] = new(value, record.Revision);
            }
            catch (JsonException error)
            {
                UnreadableRecords.Note(cluster, record, error.Message);
            }
        }

        return parsed;
    }
}

/// <summary>
/// Reads stored JSON. A record that lacks a required member fails here, and not later in the code that uses it.
/// </summary>
internal static class StoredJson
{
    public static readonly JsonSerializerOptions Options = new(ContractJson.Options)
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { RequireMembers } },
    };

    private static void RequireMembers(JsonTypeInfo type)
    {
        var required = type.Properties
            .Where(member => member is { AssociatedParameter.IsNullable: false, PropertyType.IsValueType: false, Get: not null })
            .ToList();
        if (required.Count > 0)
        {
            type.OnDeserialized += value => Require(required.Find(member => member.Get!(value) is null));
        }

        static void Require(JsonPropertyInfo? missing)
        {
            if (missing is not null)
            {
                throw new JsonException($"The member '{missing.Name}' is missing.");
            }
        }
    }
}

/// <param name="Revision">0: the cluster does not have it.</param>
internal sealed record Shared<T>(T Value, long Revision);

/// <summary>That something happened, and when.</summary>
internal sealed record Stamp(DateTimeOffset At);
