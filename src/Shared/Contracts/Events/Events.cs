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

    /// <summary>
    /// Identifies the message independently of its wording, such as <c>lock.forced</c>. Absent for free text.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Code { get; init; }

    /// <summary>The values in the message, by name. Numbers are unformatted. Absent if there is no code.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Arguments { get; init; }

    /// <summary>What kind of thing it is about, such as <c>lock</c> or <c>node</c>.</summary>
    [JsonIgnore]
    public string Kind => Topic.StartsWith(System, StringComparison.Ordinal) ? Topic[System.Length..].Split('.')[0] : Topic;

    /// <summary>Compares all members, and the arguments by their contents.</summary>
    public bool Equals(EventView? other) => other is not null
        && (Id, At, Topic, Severity, Subject, Message) == (other.Id, other.At, other.Topic, other.Severity, other.Subject, other.Message)
        && (Who, Region, Code, Arguments?.Count) == (other.Who, other.Region, other.Code, other.Arguments?.Count)
        && Arguments?.All(each => other.Arguments!.GetValueOrDefault(each.Key) == each.Value) != false;

    public override int GetHashCode() => HashCode.Combine(Id, At, Topic, Subject, Message, Code);
}
