using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>An operational event in the cluster's timeline.</summary>
/// <param name="Id">The event's number, which increases within one gateway.</param>
/// <param name="Topic">Dotted name, such as <c>system.leader.elected</c>, <c>system.node.stopped</c>, <c>system.lock.deadlock</c>.</param>
/// <param name="Severity">One of <see cref="ProblemSeverities"/>.</param>
/// <param name="Subject">The node, lock or key concerned.</param>
/// <param name="Who">
/// The actor or affected client: an owner, candidate, consumer or session name. Multiple names are comma-separated; null if there is none.
/// </param>
public sealed record EventView(long Id, DateTimeOffset At, string Topic, string Severity, string? Subject, string Message, string? Who = null) : RegionalItem
{
    private const string System = "system.";

    /// <summary>What kind of thing it is about, such as <c>lock</c> or <c>node</c>.</summary>
    [JsonIgnore]
    public string Kind => Topic.StartsWith(System, StringComparison.Ordinal) ? Topic[System.Length..].Split('.')[0] : Topic;
}
