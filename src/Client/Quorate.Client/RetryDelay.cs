namespace Quorate.Client;

/// <summary>Exponential backoff for the client, its integrations and the CLI. The caller adds any jitter.</summary>
internal static class RetryDelay
{
    /// <summary>Twice <paramref name="pause"/>, and at most <paramref name="longest"/>.</summary>
    public static TimeSpan Next(TimeSpan pause, TimeSpan longest) => After(1, pause, longest);

    /// <summary><paramref name="first"/>, doubled once for each earlier failure, and at most <paramref name="longest"/>.</summary>
    public static TimeSpan After(int failures, TimeSpan first, TimeSpan longest) =>
        Math.ScaleB(first.Ticks, Math.Max(failures, 0)) is var ticks && ticks < longest.Ticks ? TimeSpan.FromTicks((long)ticks) : longest;
}
