namespace Quorate.Server.Primitives.Procedures;

/// <summary>A token bucket for the CPU time that one member's calls may use in another member.</summary>
internal sealed class CpuBudget
{
    /// <summary>The elapsed time that pays for one unit of CPU time, so a member gets a quarter of a core.</summary>
    private const int Price = 4;

    private static readonly TimeSpan Burst = TimeSpan.FromSeconds(5);

    private TimeSpan _paidAt;

    /// <param name="now">Monotonic time.</param>
    /// <returns>How long the next run must wait.</returns>
    public TimeSpan Spend(TimeSpan cpu, TimeSpan now)
    {
        _paidAt = (_paidAt > now ? _paidAt : now) + (cpu * Price);
        var wait = _paidAt - now - (Burst * Price);
        return wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
    }
}
