using Quorate.Contracts;

namespace Quorate.Node.Health;

/// <summary>
/// The state of one direction between two nodes. A fault counts at once, and a recovery once it has lasted.
/// </summary>
internal sealed record LinkAssessment(NodeId From, NodeId To)
{
    /// <summary>Long enough to measure the round trips of a link that has come back.</summary>
    private static readonly TimeSpan Stabilization = TimeSpan.FromSeconds(1.5);

    /// <summary>Round trips near the limit must not change the fault tolerance with every probe.</summary>
    private static readonly TimeSpan SlowStabilization = TimeSpan.FromSeconds(5);

    public LinkQuality Quality { get; private init; }

    /// <summary>When the link began to be down or slow.</summary>
    public TimeSpan Since { get; private init; }

    public TimeSpan? RoundTrip { get; private init; }

    private TimeSpan FaultyAt { get; init; }

    private bool WasUp { get; init; }

    public LinkAssessment Next(ClusterEvidence cluster, TimeSpan now)
    {
        var evidence = cluster.Link(From, To);
        var isFaulty = evidence is LinkQuality.Down or LinkQuality.Slow;
        var quality = isFaulty || !IsRecovering(now) ? evidence : Quality;
        var since = Since;
        if (quality != Quality)
        {
            var contact = quality == LinkQuality.Down ? cluster.Contact(From, To) : null;
            since = now - (contact?.Silence ?? TimeSpan.Zero);
        }

        return this with
        {
            Quality = quality,
            Since = since,
            RoundTrip = evidence is LinkQuality.Up or LinkQuality.Slow ? cluster.RoundTrip(From, To) : null,
            FaultyAt = isFaulty ? now : FaultyAt,
            WasUp = WasUp || quality == LinkQuality.Up,
        };
    }

    /// <summary>Not for a link that is unmeasured.</summary>
    private string State => Quality switch
    {
        LinkQuality.Down => LinkStates.Down,
        LinkQuality.Unmeasured => LinkStates.Unmeasured,
        _ => LinkStates.Up,
    };

    public LinkView ToView() => new(From.Value, To.Value, State, null)
    {
        IsSlow = Quality == LinkQuality.Slow,
        ProbeRoundTripMs = RoundTrip?.TotalMilliseconds,
    };

    private bool IsRecovering(TimeSpan now) => Quality switch
    {
        LinkQuality.Down => WasUp && now - FaultyAt < Stabilization,
        LinkQuality.Slow => now - FaultyAt < SlowStabilization,
        _ => false,
    };
}
