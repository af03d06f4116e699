using System.Runtime.CompilerServices;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Server.Platform.Stored;

namespace Quorate.Server.Platform.Hosting;

/// <summary>One kind of what gateways agree on through the replicated state, as JSON.</summary>
/// <remarks>
/// Reads omit a record that cannot be parsed, and report it to <see cref="UnreadableRecords"/>.
/// Each revision is parsed once, and its readers share the value. They must not modify it.
/// </remarks>
/// <param name="limit">One of <see cref="RecordBudget.All"/>.</param>
internal sealed class SharedRecords<T>(RecordLimit limit)
    where T : class
{
    /// <summary>
    /// The mirror has one instance for each revision of a record, so an entry ends with its revision.
    /// </summary>
    private readonly ConditionalWeakTable<GatewayRecord, Parsed> _parsed = [];

    private string Prefix => limit.Prefix;

    /// <summary>From this gateway's copy of the state, by name.</summary>
    public Dictionary<string, Shared<T>> Read(ClusterClient cluster) => Parse(cluster, Range(cluster));

    /// <summary>One record of <see cref="Read"/>; null if there is none.</summary>
    public Shared<T>? Find(ClusterClient cluster, string name)
    {
        var record = cluster.Peek(state => state.GatewayRecords.Get(Prefix + name));
        if (record is null)
        {
            return null;
        }

        return Parse(cluster, record);
    }

    /// <summary>The revisions by name, including those of unreadable records. Nothing is parsed.</summary>
    public Dictionary<string, long> Revisions(ClusterClient cluster) =>
        Range(cluster).ToDictionary(record => record.Name[Prefix.Length..], record => record.Revision);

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
    public GatewayRecordPut Put(string name, T? value, long expected = -1) => new(
        Prefix + name, value is null ? [] : JsonSerializer.SerializeToUtf8Bytes(value, StoredJson.Options), expected);

    /// <summary>Writes a record within the <see cref="RecordBudget"/>, which may evict others.</summary>
    /// <returns>
    /// False when it has another revision. Null when it does not fit, the cluster does not take it now, or an
    /// unreadable
    /// record has its name.
    /// </returns>
    public async Task<bool?> TryPutAsync(ClusterClient cluster, string name, T? value, long expected, CancellationToken cancel)
    {
        if (expected == 0 && UnreadableRecords.Contains(cluster, Prefix + name))
        {
            return null;
        }

        try
        {
            var put = Put(name, value, expected);
            if (!cluster.IsCurrent() || !await RecordBudget.TryMakeRoomAsync(cluster, put, cancel))
            {
                return null;
            }

            return await cluster.ExecuteAsync(put, WriteOptions.None, cancel) switch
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

    private List<GatewayRecord> Range(ClusterClient cluster) =>
        cluster.Peek(state => state.GatewayRecords.Range(Prefix).ToList());

    private List<GatewayRecord>? CurrentRange(ClusterClient cluster) =>
        !cluster.IsReplaying && Range(cluster) is var records && !cluster.IsReplaying ? records : null;

    private Dictionary<string, Shared<T>> Parse(ClusterClient cluster, List<GatewayRecord> records)
    {
        var parsed = new Dictionary<string, Shared<T>>(records.Count);
        foreach (var record in records)
        {
            if (Parse(cluster, record) is { } shared)
            {
                parsed[record.Name[Prefix.Length..]] = shared;
            }
        }

        return parsed;
    }

    private Shared<T>? Parse(ClusterClient cluster, GatewayRecord record)
    {
        var parsed = _parsed.GetValue(record, Deserialize);
        if (parsed.Error is { } error)
        {
            UnreadableRecords.Note(cluster, record, error);
        }

        return parsed.Value;
    }

    private static Parsed Deserialize(GatewayRecord record)
    {
        try
        {
            var value = JsonSerializer.Deserialize<T>(record.Value.Span, StoredJson.Options)
                ?? throw new JsonException("The record is null.");
            return new Parsed(new Shared<T>(value, record.Revision), Error: null);
        }
        catch (JsonException error)
        {
            return new Parsed(Value: null, error.Message);
        }
    }

    private sealed record Parsed(Shared<T>? Value, string? Error);
}

/// <param name="Revision">0: the cluster does not have it.</param>
internal sealed record Shared<T>(T Value, long Revision);

/// <summary>That something happened, and when.</summary>
internal sealed record Stamp(DateTimeOffset At);
