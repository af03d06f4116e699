using System.Diagnostics;
using Quorate.Node.Diagnostics;

namespace Quorate.Node.Transport;

/// <summary>Tells of a link that is down in one line, whatever each new attempt runs into; a refusal by the other side is a fault of its own.</summary>
/// <remarks>Used by one thread.</remarks>
internal sealed class LinkNews
{
    private const string Away = "away";

    /// <summary>What was up for less than this was not up: the other end comes and goes.</summary>
    private static readonly TimeSpan SettledAfter = TimeSpan.FromSeconds(10);

    /// <summary>Nodes of a cluster start one after the other: for so long it is no news that one is not there yet.</summary>
    private static readonly TimeSpan QuietStart = TimeSpan.FromSeconds(5);

    private readonly FaultNews _news = new();
    private readonly long _createdAt = Stopwatch.GetTimestamp();
    private long? _upSince;
    private bool _wasUp;

    public void Up() => (_upSince, _wasUp) = (Stopwatch.GetTimestamp(), true);

    /// <summary>Whether this end of a connection, or failed attempt to make one, is to be told.</summary>
    public bool IsNews(Exception cause)
    {
        if (!_wasUp && cause is not HandshakeException { Refusal: not HandshakeRefusal.Unavailable } && Stopwatch.GetElapsedTime(_createdAt) < QuietStart)
        {
            return false;
        }

        if (_upSince is { } since && Stopwatch.GetElapsedTime(since) > SettledAfter)
        {
            _news.Over(Away);
        }

        _upSince = null;
        return _news.IsNews(cause is HandshakeException ? cause.Message : Away);
    }
}
