using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>
/// Dates the next record of a reader in one partition. A producer can give a record any timestamp, so the ends that
/// the polls have observed take precedence.
/// </summary>
internal sealed record Arrivals
{
    private const int MaxSamples = 64;

    /// <summary>Polls, commits and the clocks of producers explain a difference of this size.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(30);

    public static readonly Arrivals None = new();

    /// <summary>When the next record was appended. It has a meaning only while the reader is behind.</summary>
    public DateTimeOffset At { get; private init; }

    /// <summary>
    /// Whether the record is older than this gateway's observations, which then cannot confirm its time.
    /// </summary>
    public bool PredatesPolls { get; private init; }

    /// <summary>Whether the record arrived at some unknown time before <see cref="At"/>.</summary>
    public bool IsBound { get; private init; }

    /// <summary>The time of a record that predates the polls, from the last timestamp that was read.</summary>
    private DateTimeOffset? Stamp { get; init; }

    /// <summary>From the last end that the reader has reached on.</summary>
    private (DateTimeOffset At, long End)[] Ends { get; init; } = [];

    private bool IsBackdated { get; init; }

    /// <param name="lastPosition">The position at the previous poll.</param>
    public Arrivals After(PartitionObservation part, long lastPosition, DateTimeOffset now)
    {
        var stamp = Stamp;
        if (part.Position != lastPosition)
        {
            // Until the next timestamp is read, a reader that advances is assumed to keep its distance.
            stamp = part.Position > lastPosition ? stamp + (now - Ends[^1].At) : null;
        }

        var next = this with { Ends = Sample(part, now), Stamp = stamp };
        return part.Behind > 0 ? next.Date(part) : next;
    }

    private Arrivals Date(PartitionObservation part)
    {
        if (part.IsCountCapped)
        {
            // The observed ends cannot date a position that is not known.
            return ByStamp(part.NextAt);
        }

        if (Ends is not [var before, var after, ..] || before.End > part.Position)
        {
            // A poll is dated by its start, so a record can arrive while a slow one is running.
            var stamp = part.NextAt ?? Stamp;
            return ByStamp(IsBackdated || stamp > Ends[0].At + Tolerance ? null : stamp);
        }

        var share = (double)(part.Position + 1 - before.End) / (after.End - before.End);
        var isPlausible = part.NextAt >= before.At && part.NextAt <= after.At;
        return new()
        {
            Ends = Ends,
            At = isPlausible ? part.NextAt!.Value : before.At + ((after.At - before.At) * share),
            IsBackdated = part.NextAt is null ? IsBackdated : part.NextAt < before.At - Tolerance,
        };
    }

    private Arrivals ByStamp(DateTimeOffset? stamp) =>
        this with { Stamp = stamp, At = stamp ?? Ends[0].At, PredatesPolls = true, IsBound = stamp is null };

    private (DateTimeOffset At, long End)[] Sample(PartitionObservation part, DateTimeOffset now)
    {
        List<(DateTimeOffset At, long End)> ends = [.. Ends.Where(sample => sample.End <= part.End), (now, part.End)];
        ends.RemoveRange(0, Math.Max(ends.FindLastIndex(sample => sample.End <= part.Position), 0));
        if (ends.Count > MaxSamples)
        {
            // Where samples lie closest. The first two say how old the next record is.
            ends.RemoveAt(Enumerable.Range(2, ends.Count - 3).MinBy(i => ends[i + 1].At - ends[i - 1].At));
        }

        return [.. ends];
    }
}
