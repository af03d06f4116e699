namespace Quorate.Gateway.Backends.Adapters.Observed;

/// <summary>A kind of request to an attached system.</summary>
/// <param name="Command">The name by which an operator finds the permission.</param>
/// <param name="Server">Null unless the request goes to one server.</param>
/// <param name="Prefix">The keys that a request to etcd covers; otherwise null.</param>
internal sealed record SystemRequest(string Command, string? Server = null, string? Prefix = null)
{
    /// <summary>Its name in a gap.</summary>
    public string Name => this switch
    {
        { Server: not null } => $"{Command} at {Server}",
        { Prefix: not null } => $"{Command} {Prefix}",
        _ => Command,
    };

    public static implicit operator SystemRequest(string command) => new(command);
}

/// <param name="Gap">Describes the failure for users.</param>
internal sealed record RequestFailure(SystemRequest Request, SystemGap Gap)
{
    /// <summary>
    /// Whether the backend knows that an earlier poll read what is now missing. The permission for some requests
    /// depends on their topic, so an earlier success of the request does not show that.
    /// </summary>
    public bool IsLoss { get; init; }
}
