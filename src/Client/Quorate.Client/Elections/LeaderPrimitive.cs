namespace Quorate.Client;

/// <summary>
/// What the candidates for a name compete for. A lock and an election with the same name exclude each other, but each
/// has its own queue.
/// </summary>
public enum LeaderPrimitive
{
    /// <summary>An exclusive lock, which is what <c>quorate lock</c> acquires.</summary>
    Lock,

    /// <summary>An election. It is the default, and what <c>quorate elect</c> joins.</summary>
    Election,
}
