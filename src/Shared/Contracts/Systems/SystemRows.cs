namespace Quorate.Contracts;

/// <summary>The questions that every system answers, each with its kind of row.</summary>
public static class SystemFacets
{
    public const string Members = "members";
    public const string Leaders = "leaders";
    public const string Locks = "locks";
    public const string Queues = "queues";
    public const string Lag = "lag";
    public const string Conflicts = "conflicts";

    public static readonly IReadOnlyList<string> All = [Members, Leaders, Locks, Queues, Lag, Conflicts];

    public static string Of(Type row) => All[Array.IndexOf([typeof(SystemMember), typeof(SystemLeader), typeof(SystemLock), typeof(SystemQueue), typeof(SystemLag), typeof(SystemConflict)], row)];
}

public static class SystemStates
{
    public const string Ok = "ok";
    public const string CatchingUp = "catching_up";

    /// <summary>Somebody waits for the lock.</summary>
    public const string Contended = "contended";

    /// <summary>It reads, and falls behind.</summary>
    public const string Slow = "slow";
    public const string UnderReplicated = "under_replicated";

    /// <summary>Something waits, and nobody is there to read it.</summary>
    public const string Stopped = "stopped";

    /// <summary>Somebody is there, but does not move.</summary>
    public const string Stalled = "stalled";
    public const string Unreachable = "unreachable";
    public const string Leaderless = "leaderless";
    public const string Conflict = "conflict";

    /// <summary>0 when nothing is to be done, 1 when it needs a look, 2 when something does not work.</summary>
    public static int Rank(string state) => state is Ok or CatchingUp ? 0 : state is Contended or Slow or UnderReplicated ? 1 : 2;
}

/// <summary>What the rows of all systems have in common.</summary>
/// <param name="Type">What it is, as its system calls it.</param>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
public abstract record SystemRow(string Name, string Type, string State)
{
    public string System { get; init; } = "";

    /// <summary>No other row of its facet has it.</summary>
    public virtual string Id => $"{System}/{Name}";
}

/// <summary>A broker, a server or a member.</summary>
/// <param name="Type">Its role.</param>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Group">Its shard, or what it leads.</param>
/// <param name="Bytes">What its data takes.</param>
public sealed record SystemMember(string Name, string Type, string State, string Address, string? Group = null, string? Version = null, long? Bytes = null) : SystemRow(Name, Type, State);

/// <summary>Who leads a partition, a shard or a cluster.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="InSync">The copies that are in sync, the leader's included.</param>
/// <param name="Copies">How many there should be.</param>
/// <param name="Epoch">Grows with each new leader.</param>
public sealed record SystemLeader(string Name, string Type, string State, string? Leader, IReadOnlyList<string> InSync, int Copies, long? Epoch) : SystemRow(Name, Type, State)
{
    public static SystemLeader Of(string name, string type, string? leader, IReadOnlyList<string> inSync, int copies, long? epoch = null) =>
        new(name, type, leader is null ? SystemStates.Leaderless : inSync.Count < copies ? SystemStates.UnderReplicated : SystemStates.Ok, leader, inSync, copies, epoch);
}

/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Waiters">Null where the lock does not tell.</param>
/// <param name="ExpiresAt">Null: never by itself.</param>
public sealed record SystemLock(string Name, string Type, string State, IReadOnlyList<string> Holders, long? Waiters, DateTimeOffset? ExpiresAt) : SystemRow(Name, Type, State)
{
    public static SystemLock Of(string name, string type, IReadOnlyList<string> holders, long? waiters, DateTimeOffset? expiresAt) =>
        new(name, type, waiters > 0 ? SystemStates.Contended : SystemStates.Ok, holders, waiters, expiresAt);
}

/// <summary>A topic, a stream, a list or a queue.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Depth">Messages that it keeps; null while that is not known.</param>
/// <param name="OldestAt">Null where messages have no time, and while it is not known.</param>
public sealed record SystemQueue(string Name, string Type, string State, long? Depth, DateTimeOffset? OldestAt, int? Partitions = null) : SystemRow(Name, Type, State);

/// <summary>How far a consumer group or a replica is behind.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Reads">What it reads.</param>
/// <param name="Unit">One of <c>records</c>, <c>bytes</c>.</param>
/// <param name="Members">Consumers, or for a replica whether it is connected; null when that is not known.</param>
public sealed record SystemLag(string Name, string Type, string State, string Reads, string Unit, int? Members, IReadOnlyList<SystemPosition> Parts) : SystemRow(Name, Type, State)
{
    public override string Id => $"{base.Id}/{Uri.EscapeDataString(Reads)}";

    public long Behind => Parts.Sum(part => Math.Max(part.End - part.Position, 0));

    /// <summary>The age of the oldest thing that it has not read.</summary>
    public double BehindSeconds { get; init; }

    /// <summary>That thing is older than what this gateway has seen, and has no time of its own: the age is the least that it can be.</summary>
    public bool IsAtLeast { get; init; }

    /// <summary>When it will have caught up at its pace of the last minutes; null: not at this pace.</summary>
    public double? CaughtUpInSeconds { get; init; }
}

/// <summary>Where a reader stands in one partition.</summary>
/// <param name="NextAt">The time of what it reads next; null when that is not known.</param>
/// <param name="Cursor">What the reader itself has noted. The position also moves when what it has not read is deleted.</param>
public sealed record SystemPosition(int Partition, long Position, long End, DateTimeOffset? NextAt = null, string? Cursor = null);

/// <summary>Two that claim what only one may have.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
public sealed record SystemConflict(string Name, string Type, string State, IReadOnlyList<string> Claims) : SystemRow(Name, Type, State);
