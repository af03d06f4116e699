using System.Text.Json.Serialization;

namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>How long a reader usually pauses, and when such a pause last ended.</summary>
internal readonly record struct Schedule(TimeSpan Length, DateTimeOffset At)
{
    /// <summary>The <see cref="ServerIdentity"/> of the reader's system; null if it is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Server { get; init; }
}

/// <summary>The longest recent interval between two moves of a reader in one partition.</summary>
/// <param name="Assumed">Applies until two intervals are known. A quiet topic teaches no longer interval than this.</param>
internal readonly record struct Pace(TimeSpan Assumed)
{
    /// <summary>The shortest time without progress that counts as stuck.</summary>
    public static readonly TimeSpan MinPatience = TimeSpan.FromSeconds(30);

    private const int EnoughMoves = 3;

    /// <summary>A pause of this share of the interval confirms it.</summary>
    private const double Similar = 0.75;

    /// <summary>Moves within a shorter time can be one burst of work between two pauses.</summary>
    private static readonly TimeSpan EnoughTime = TimeSpan.FromMinutes(1);

    public Schedule Interval { get; private init; }

    /// <summary>Counts up to <see cref="EnoughMoves"/>.</summary>
    public int Moves { get; private init; }

    /// <summary>The time without progress after which the partition is overdue: twice its interval.</summary>
    public TimeSpan Patience => Max(MinPatience, 2 * Max(Interval.Length, IsKnown ? default : Assumed));

    public bool IsKnown => Moves >= EnoughMoves && MovedAt - FirstMovedAt >= EnoughTime;

    private DateTimeOffset FirstMovedAt { get; init; }

    private DateTimeOffset MovedAt { get; init; }

    private DateTimeOffset OverdueUntil { get; init; }

    /// <summary>Takes over a stored interval, unless the own one is longer.</summary>
    public Pace With(Schedule stored)
    {
        var isNewer = stored.Length == Interval.Length && stored.At > Interval.At;
        return stored.Length > Interval.Length || isNewer ? this with { Interval = stored } : this;
    }

    /// <summary>Counts a move whose pause says nothing about the interval.</summary>
    public Pace After(DateTimeOffset now) => this with
    {
        FirstMovedAt = Moves == 0 ? now : FirstMovedAt,
        MovedAt = now,
        Moves = Math.Min(Moves + 1, EnoughMoves),
    };

    /// <summary>Learns from a move.</summary>
    /// <param name="waited">How long the reader was seen to be behind before this move.</param>
    /// <param name="atMost">How long it can have been behind.</param>
    public Pace After(DateTimeOffset now, TimeSpan waited, TimeSpan atMost)
    {
        var between = Moves == 0 ? TimeSpan.Zero : now - MovedAt;
        var length = Max(waited, between < Assumed ? between : Assumed);
        var next = After(now);
        if (waited > Patience)
        {
            // An outage is no interval. Two pauses with little work between them are a schedule.
            next = next with { OverdueUntil = now };
            if (now - waited - OverdueUntil > waited / 4)
            {
                return next;
            }
        }

        if (Max(length, atMost) >= Similar * Interval.Length)
        {
            return next with { Interval = new(Max(length, Interval.Length), now) };
        }

        var hasExpired = now - Interval.At > 2 * Interval.Length;
        return hasExpired ? next with { Interval = new(length, now) } : next;
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
