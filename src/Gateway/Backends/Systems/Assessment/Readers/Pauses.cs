namespace Quorate.Gateway.Backends.Systems.Assessment.Readers;

/// <summary>
/// The last long pauses of a reader in one partition. They propose a delay and smooth the trend. They never change when
/// a partition is stuck.
/// </summary>
internal sealed record Pauses(TimeSpan[] Lengths, DateTimeOffset EndedAt)
{
    public static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    public static readonly Pauses None = new([], default);

    private const int Kept = 3;
    private const double Similar = 0.75;

    public TimeSpan Longest => Lengths.DefaultIfEmpty().Max();

    /// <summary>Null unless the pauses had similar lengths.</summary>
    public TimeSpan? Regular => Lengths.Length >= 2 && Lengths.Min() >= Similar * Longest ? Longest : null;

    /// <summary>A reader that works for longer than it has paused has no schedule.</summary>
    public Pauses After(TimeSpan pause, DateTimeOffset now)
    {
        var earlier = now - pause - EndedAt > Longest ? None : this;
        return pause < Long ? earlier : new([.. earlier.Lengths.TakeLast(Kept - 1), pause], now);
    }
}
