using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Contracts;

public static partial class Routes
{
    public const string State = Api + "/state";

    public static string StateOf(string topic) => $"{State}/{Segment(topic)}";
}

/// <summary>A versioned value shared between processes.</summary>
/// <param name="Version">Increases with each change. Send it as <c>ifVersion</c> to make a write conditional.</param>
/// <param name="Backend">One of <see cref="StateBackends"/>: the store that holds the value.</param>
public sealed record SharedStateView(string Topic, JsonElement Value, long Version, DateTimeOffset UpdatedAt, string Backend);

/// <param name="Value">Any JSON value.</param>
/// <param name="IfVersion">The version that the state must have; 0: it must not exist. Null: write unconditionally.</param>
/// <example>{ "value": { "open": true }, "ifVersion": 0 }</example>
public sealed record PutStateRequest(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] JsonElement Value, long? IfVersion = null);

/// <param name="Created">Whether the state is new.</param>
/// <param name="Backend">One of <see cref="StateBackends"/>.</param>
public sealed record PutStateResponse(string Topic, long Version, bool Created, string Backend);

public static class StateBackends
{
    /// <summary>The replicated state of the cluster.</summary>
    public const string Cluster = "cluster";

    /// <summary>A Redis.</summary>
    public const string Redis = "redis";

    /// <summary>A topic of Kafka.</summary>
    public const string Kafka = "kafka";

    /// <summary>The memory of one process.</summary>
    public const string Memory = "memory";
}

public static class StateKeys
{
    /// <summary>What the keys begin with under which the cluster keeps shared state.</summary>
    public const string Prefix = "_state/";
}
