namespace Quorate.Server.Platform.Live;

/// <summary>
/// A lock and an election with one name exclude each other. The cluster refuses a request at once while the other kind
/// has a leader, so a request that may wait does so here, before it is sent.
/// </summary>
internal static class NameRivals
{
    /// <summary>Waits until no election has a leader in the place of one of the locks.</summary>
    public static async Task AwaitTermsAsync(
        IEnumerable<string> locks, long waitMs, ClusterClient cluster, HttpContext context)
    {
        if (waitMs > 0 && cluster.Peek(state => locks.FirstOrDefault(name => IsLed(state, name))) is { } led)
        {
            await WaitAsync(new StateEvent.ElectionChanged(led), state => IsLed(state, led), waitMs, context);
        }
    }

    /// <summary>Waits until no lock is held in the place of the election.</summary>
    public static async Task AwaitHoldersAsync(string election, long waitMs, ClusterClient cluster, HttpContext context)
    {
        if (waitMs > 0 && cluster.Peek(state => IsHeld(state, election)))
        {
            await WaitAsync(new StateEvent.LockChanged(election), state => IsHeld(state, election), waitMs, context);
        }
    }

    private static bool IsLed(ClusterState state, string name) => state.Formats.Rules.HasOneLeaderPerName
        && state.Elections.Get(name)?.Leader is not null && state.Locks.Get(name) is null or { IsIdle: true };

    private static bool IsHeld(ClusterState state, string name) => state.Formats.Rules.HasOneLeaderPerName
        && state.Locks.Get(name) is { IsIdle: false } && state.Elections.Get(name)?.Leader is null;

    private static Task<bool> WaitAsync(
        StateEvent trigger, Func<ClusterState, bool> isBlocked, long waitMs, HttpContext context) =>
        context.RequestServices.GetRequiredService<ChangeFeed>().ReadUntilAsync(
            trigger, isBlocked, blocked => !blocked, TimeSpan.FromMilliseconds(waitMs), context.RequestAborted);
}
