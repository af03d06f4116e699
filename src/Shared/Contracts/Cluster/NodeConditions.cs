namespace Quorate.Contracts;

/// <summary>The state of a node, from what the nodes report about each other. Later versions can add values.</summary>
public static class NodeConditions
{
    public const string Healthy = "healthy";

    /// <summary>In contact with the leader, but more than a second behind, and not gaining.</summary>
    public const string Behind = "behind";

    /// <summary>It receives a snapshot, works off a backlog, or has just returned.</summary>
    public const string CatchingUp = "catching_up";

    /// <summary>Running, but without contact with the leader or, if there is none, with another running voter.</summary>
    public const string Partitioned = "partitioned";

    /// <summary>Running and in contact with all running voters, but the cluster has no leader.</summary>
    public const string NoQuorum = "no_quorum";

    /// <summary>Neither this gateway nor a peer has contact with it.</summary>
    public const string Down = "down";

    /// <summary>It does not respond to this gateway. A peer has contact with it, or no peer can be asked.</summary>
    public const string NotReachable = "not_reachable";

    internal static readonly string[] All = [Healthy, Behind, CatchingUp, Partitioned, NoQuorum, Down, NotReachable];

    /// <returns>One of <see cref="SystemStates"/>. A row calls a healthy node <c>ok</c>, like any other object.</returns>
    internal static string StateOf(string condition) => condition == Healthy ? SystemStates.Ok : condition;
}

/// <summary>A snapshot that the leader is sending to a node.</summary>
/// <param name="ReceivedBytes">Null if the leader's release does not report it.</param>
/// <param name="TotalBytes">Null if the leader's release does not report it.</param>
public sealed record SnapshotTransfer(long? ReceivedBytes, long? TotalBytes);

/// <summary>One direction between two nodes.</summary>
public sealed record LinkEnds(string From, string To);
