namespace Quorate.Client;

/// <summary>
/// What the candidates for a name compete for. A lock and an election with the same name are independent, so all candidates must use the same
/// primitive. Otherwise the name has two leaders.
/// </summary>
public enum LeaderPrimitive
{
    /// <summary>An exclusive lock. The default in .NET, and what <c>quorate lock</c> acquires.</summary>
    Lock,

    /// <summary>An election. The default in Python and TypeScript, and what <c>quorate elect</c> joins.</summary>
    Election,
}
