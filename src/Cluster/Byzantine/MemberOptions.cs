using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Logs.Links;

namespace Quorate.Byzantine;

public sealed record MemberOptions(string DataDirectory)
{
    /// <summary>A multiaddress or <c>host:port</c>. Port 0 selects a free port.</summary>
    public string Listen { get; init; } = "127.0.0.1:0";

    /// <summary>The addresses that peers dial. The default is <see cref="Listen"/>.</summary>
    public IReadOnlyList<string> Advertise { get; init; } = [];

    public IReadOnlyList<string> BootstrapNodes { get; init; } = [];

    public TimeSpan DiscoveryInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The gateway's name, its newest log format, the request timeout, and the bytes of blocks between snapshots.</summary>
    public LogLinkOptions Link { get; init; } = new("gateway");

    /// <summary>Blocks that a snapshot covers are kept up to this total size. Receipts are available for as long as their blocks.</summary>
    public long RetainedBytes { get; init; } = 256 << 20;

    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    /// <summary>False for members in one process, whose ports change at each start.</summary>
    internal bool KeepsAddresses { get; init; } = true;

    /// <summary>The member only replays its blocks. It binds no port and casts no vote.</summary>
    internal bool IsOffline { get; init; }
}

/// <summary>A member cannot start. The message is one line that names the cause and the remedy.</summary>
public sealed class MemberStartException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A fault that is injected into a running member.</summary>
public enum Misbehavior
{
    None,

    /// <summary>Neither votes nor proposes, but still submits and follows.</summary>
    Abstain,

    /// <summary>Sends and receives nothing.</summary>
    Isolate,

    /// <summary>Stays connected and sends nothing.</summary>
    Silent,

    /// <summary>Signs a conflicting vote beside each vote.</summary>
    Equivocate,

    /// <summary>Proposes only its own records.</summary>
    Censor,

    /// <summary>Claims that time passes faster, and that its clock is a day ahead.</summary>
    LieAboutTime,

    /// <summary>Computes wrong results. When the fault ends, the member reloads its state from disk.</summary>
    Diverge,
}

/// <summary>Names a result identically on all members.</summary>
/// <param name="Index">The log index of the entry.</param>
/// <param name="Ticket">Selects the end of this wait instead of the result of the entry's own command.</param>
public readonly record struct ReceiptId(long Index, long? Ticket = null);
