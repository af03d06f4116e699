namespace Quorate.Contracts;

/// <summary>The load of a Redis server. Rates are averages between the last two polls. A value that is not known is null.</summary>
public sealed record ServerStatistics
{
    /// <summary>The setting <c>maxmemory</c> in bytes; null without a limit.</summary>
    public long? MaxMemoryBytes { get; init; }

    /// <summary>The setting <c>maxmemory-policy</c>.</summary>
    public string? EvictionPolicy { get; init; }

    /// <summary>The number of keys in all databases.</summary>
    public long? Keys { get; init; }

    /// <summary>The number of client connections.</summary>
    public long? Clients { get; init; }

    /// <summary>The seconds since the server started.</summary>
    public long? UptimeSeconds { get; init; }

    /// <summary>The commands that the server processed.</summary>
    public double? OperationsPerSecond { get; init; }

    /// <summary>The share of key lookups that found their key, from 0 to 1; null if there were no lookups.</summary>
    public double? HitRatio { get; init; }

    /// <summary>The keys that the server evicted because of <c>maxmemory</c>.</summary>
    public double? EvictionsPerSecond { get; init; }

    /// <summary>The number of connected replicas.</summary>
    public long? Replicas { get; init; }

    /// <summary>The bytes that a replica has not acknowledged. For a primary, this is the maximum over its replicas.</summary>
    public long? ReplicationLagBytes { get; init; }
}
