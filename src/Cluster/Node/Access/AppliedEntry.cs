namespace Quorate.Node.Access;

/// <summary>An entry that a client's mirror has applied.</summary>
/// <param name="Request">As the entry states it. In a Byzantine cluster, it is unique only together with the entry's signer.</param>
public readonly record struct AppliedEntry(Entry Entry, RequestId Request, CommandResult Result, IReadOnlyList<StateEvent> Events)
{
    /// <summary>Whether this client sent the request.</summary>
    public bool IsOwn { get; init; }
}
