using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Operations.Upgrades;

/// <summary>
/// Until release 0.9.0, the delay of <c>reader_stuck</c> began once a partition had stood still for at least 30 seconds.
/// Its default of 30 seconds was stored with every other change of the rule.
/// </summary>
internal static class OldDelays
{
    private const long OldDefaultMs = 30_000;
    private const long OldPatienceMs = 30_000;

    /// <summary>The delay that a stored one stands for. A user who has not shortened it never gets an earlier alert.</summary>
    public static long Of(string kind, long storedMs, int version)
    {
        if (version > 0 || kind != ProblemKinds.ReaderStuck)
        {
            return storedMs;
        }

        if (storedMs < OldDefaultMs)
        {
            return OldPatienceMs + storedMs;
        }

        return Math.Max(storedMs, (long)ObjectSettings.DefaultPatience.TotalMilliseconds);
    }
}
