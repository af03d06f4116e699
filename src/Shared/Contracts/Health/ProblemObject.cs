using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>The object that a problem concerns.</summary>
/// <param name="Type">The type of the object. The current types are <see cref="ProblemObjectTypes"/>.</param>
/// <param name="System">The attached system that has the object, or <c>quorate</c>.</param>
/// <param name="Name">The object's name within its system; null for a whole system or cluster.</param>
public sealed record ProblemObject(string Type, string System, string? Name)
{
    /// <summary>The topic or stream that a reader reads.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Reads { get; init; }

    /// <summary>
    /// The aspect of an attached system that has a problem of its own: <c>writes</c> or <c>evictions</c>.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Aspect { get; init; }

    /// <summary>The <c>id</c> of the object's row, in the list that the problem's <c>facet</c> names.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Row { get; init; }

    /// <summary>The name of a custom rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rule { get; init; }

    /// <summary>The metric that a custom rule matches.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Metric { get; init; }

    /// <summary>The labels of that series.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, string>? Labels { get; init => field = ValueMap.Of(value); }
}

public static class ProblemObjectTypes
{
    /// <summary>A Quorate cluster as a whole, with the gateway that reports the problem.</summary>
    public const string Cluster = "cluster";
    public const string Node = "node";

    /// <summary>A member in Byzantine mode.</summary>
    public const string Member = "member";
    public const string Gateway = "gateway";
    public const string Region = "region";
    public const string ReadReplica = "read_replica";

    /// <summary>A link to another cluster.</summary>
    public const string Link = "link";
    public const string Queue = "queue";
    public const string Lock = "lock";
    public const string Election = "election";
    public const string Collection = "collection";
    public const string Workflow = "workflow";
    public const string TaskQueue = "task_queue";
    public const string LedgerAccount = "ledger_account";
    public const string Account = "account";

    /// <summary>The Redis behind the cache.</summary>
    public const string Cache = "cache";
    public const string Certificate = "certificate";
    public const string Channel = "channel";

    /// <summary>A monitoring task of the gateway.</summary>
    public const string Task = "task";

    /// <summary>A stored record or file.</summary>
    public const string Record = "record";

    /// <summary>An attached system, or a part of it that has a name.</summary>
    public const string System = "system";
    public const string Conflict = "conflict";

    /// <summary>A consumer group or a replica in an attached system.</summary>
    public const string Reader = "reader";
    public const string JobQueue = "job_queue";

    /// <summary>The series that a custom rule matches.</summary>
    public const string Series = "series";
}
