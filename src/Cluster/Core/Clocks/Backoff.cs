namespace Quorate.Core.Clocks;

/// <summary>Exponential backoff for all server projects. The caller waits, and supplies any randomness.</summary>
/// <remarks>The state machine computes retry times with it, so its results must not change. Peers references no project, and links this file.</remarks>
#if PEERS
internal static class Backoff
#else
public static class Backoff
#endif
{
    /// <summary>Twice <paramref name="pause"/>, and at most <paramref name="longest"/>.</summary>
    public static TimeSpan Next(TimeSpan pause, TimeSpan longest) => pause < longest - pause ? pause + pause : longest;

    /// <summary><paramref name="first"/>, doubled once for each earlier failure, and at most <paramref name="longest"/>.</summary>
    public static TimeSpan After(int failures, TimeSpan first, TimeSpan longest) =>
        TimeSpan.FromTicks(Math.Min(Doubled(first.Ticks, failures, (int)long.LeadingZeroCount(first.Ticks) - 1), longest.Ticks));

    /// <summary><paramref name="first"/>, in any unit, doubled once for each earlier failure and at most <paramref name="maxDoublings"/> times.</summary>
    public static long Doubled(long first, int failures, int maxDoublings) => first << Math.Clamp(failures, 0, maxDoublings);

    /// <summary>From half of <paramref name="pause"/> to all of it, as <paramref name="chance"/> goes from 0 to 1.</summary>
    public static TimeSpan Jittered(TimeSpan pause, double chance) => pause * ((1 + chance) / 2);
}
