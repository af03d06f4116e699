using System.Security.Cryptography;

namespace Quorate.Server.Platform.Hosting;

/// <summary>What this process shows to itself where it asks its own API; null where nobody signs in, and before there is one.</summary>
public sealed class OwnToken
{
    private volatile string? _value;

    /// <summary>Marks what comes over the links between regions, and leaves this process for nobody.</summary>
    public string Mark { get; } = RandomNumberGenerator.GetHexString(32);

    public string? Value
    {
        get => _value;
        set => _value = value;
    }

    /// <summary>Whether this process must authenticate to itself, and has no token yet.</summary>
    internal bool IsAwaited => IsRequired && _value is null;

    internal bool IsRequired { get; set; }

    /// <summary>Whether the cluster has yet to answer the first request for the token.</summary>
    internal bool IsBeingIssued { get; set; }

    /// <summary>What the data directory has, which may be valid no more.</summary>
    public string? Written { get; set; }
}
