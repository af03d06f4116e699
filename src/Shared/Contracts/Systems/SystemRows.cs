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
/// <param name="Type">The object's type, in its system's terminology.</param>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
public abstract record SystemRow(string Name, string Type, string State)
{
    public string System { get; init; } = "";

    /// <summary>An id that is unique within the row's list.</summary>
    public virtual string Id => $"{System}/{Name}";
}

/// <summary>A broker, a server or a member.</summary>
/// <param name="Type">The member's role.</param>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Group">The member's shard, or what it leads.</param>
/// <param name="Bytes">The size of the member's data in bytes.</param>
public sealed record SystemMember(string Name, string Type, string State, string Address, string? Group = null, string? Version = null, long? Bytes = null) : SystemRow(Name, Type, State);

/// <summary>The leader of a partition, shard or cluster.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="InSync">The in-sync replicas, including the leader.</param>
/// <param name="Copies">The expected number of replicas.</param>
/// <param name="Epoch">Increases with each new leader.</param>
public sealed record SystemLeader(string Name, string Type, string State, string? Leader, IReadOnlyList<string> InSync, int Copies, long? Epoch) : SystemRow(Name, Type, State)
{
    public static SystemLeader Of(string name, string type, string? leader, IReadOnlyList<string> inSync, int copies, long? epoch = null) =>
        new(name, type, leader is null ? SystemStates.Leaderless : inSync.Count < copies ? SystemStates.UnderReplicated : SystemStates.Ok, leader, inSync, copies, epoch);
}

/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Waiters">The number of waiters; null if this type of lock does not expose it.</param>
/// <param name="ExpiresAt">When the lock expires; null if it does not.</param>
public sealed record SystemLock(string Name, string Type, string State, IReadOnlyList<string> Holders, long? Waiters, DateTimeOffset? ExpiresAt) : SystemRow(Name, Type, State)
{
    public static SystemLock Of(string name, string type, IReadOnlyList<string> holders, long? waiters, DateTimeOffset? expiresAt) =>
        new(name, type, waiters > 0 ? SystemStates.Contended : SystemStates.Ok, holders, waiters, expiresAt);
}

/// <summary>A topic, a stream, a list or a queue.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Depth">The number of retained messages; null if unknown.</param>
/// <param name="OldestAt">The time of the oldest message; null if it is unknown or messages have no timestamps.</param>
public sealed record SystemQueue(string Name, string Type, string State, long? Depth, DateTimeOffset? OldestAt, int? Partitions = null) : SystemRow(Name, Type, State);

/// <summary>The lag of a consumer group or replica.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
/// <param name="Reads">The source that the group or replica reads from.</param>
/// <param name="Unit">One of <c>records</c>, <c>bytes</c>.</param>
/// <param name="Members">The number of consumers or, for a replica, whether it is connected; null if unknown.</param>
public sealed record SystemLag(string Name, string Type, string State, string Reads, string Unit, int? Members, IReadOnlyList<SystemPosition> Parts) : SystemRow(Name, Type, State)
{
    public override string Id => $"{base.Id}/{Uri.EscapeDataString(Reads)}";

    public long Behind => Parts.Sum(part => Math.Max(part.End - part.Position, 0));

    /// <summary>The age of the oldest unread record in seconds.</summary>
    public double BehindSeconds { get; init; }

    /// <summary>
    /// Whether <c>behindSeconds</c> is only a lower bound, because the oldest unread record has no timestamp and predates this gateway's observations.
    /// </summary>
    public bool IsAtLeast { get; init; }

    /// <summary>Estimated seconds to catch up at the rate of the last few minutes; null if the reader is not catching up.</summary>
    public double? CaughtUpInSeconds { get; init; }
}

/// <summary>A reader's position in one partition.</summary>
/// <param name="NextAt">The timestamp of the next record to read; null if unknown.</param>
/// <param name="Cursor">The position that the reader itself recorded. Unlike it, <c>position</c> also advances when unread records are deleted.</param>
public sealed record SystemPosition(int Partition, long Position, long End, DateTimeOffset? NextAt = null, string? Cursor = null);

/// <summary>Competing claims to something exclusive, such as a lock or the primary role.</summary>
/// <param name="State">One of <see cref="SystemStates"/>.</param>
public sealed record SystemConflict(string Name, string Type, string State, IReadOnlyList<string> Claims) : SystemRow(Name, Type, State);
