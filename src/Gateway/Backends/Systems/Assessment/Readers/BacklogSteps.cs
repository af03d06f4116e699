using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>
/// The backlog of a reader right after an advance. A reader that commits rarely has too few advances for a trend, but
/// two such values show whether it catches up.
/// </summary>
internal sealed record BacklogSteps(DateTimeOffset At, long Behind)
{
    /// <summary>Whether the backlog will be gone within an hour, at the pace of the last step.</summary>
    public bool Drains { get; private init; }

    /// <summary>Whether the last step followed a long pause.</summary>
    public bool FollowsPause { get; private init; }

    /// <param name="stillSince">Since when the partition that has advanced now had stood still.</param>
    public BacklogSteps After(DateTimeOffset now, long behind, DateTimeOffset stillSince)
    {
        if (now - At < Pauses.Long)
        {
            return this;
        }

        var pace = (Behind - behind) / (now - At).TotalSeconds;
        return new(now, behind)
        {
            Drains = behind <= pace * TrendTrack.MaxDrainSeconds,
            FollowsPause = now - stillSince >= Pauses.Long,
        };
    }
}
