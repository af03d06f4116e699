using System.Diagnostics;

namespace Quorate.Testing;

/// <summary>Waits for a condition, with a deadline that a working system never comes near.</summary>
internal static class Eventually
{
    /// <summary>Detects a hang. It is not an assertion about speed.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>A long wait polls less often, because its requests take CPU time from the other tests.</summary>
    private static readonly TimeSpan LaterPause = TimeSpan.FromMilliseconds(50);

    public static void True(Func<bool> condition, string what)
    {
        if (!SpinWait.SpinUntil(condition, Deadline))
        {
            Assert.Fail($"not within {Deadline.TotalSeconds} s: {what}");
        }
    }

    public static Task HoldsAsync(Func<bool> condition) => HoldsAsync(() => Task.FromResult(condition()));

    public static async Task HoldsAsync(Func<Task<bool>> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            Assert.True(watch.Elapsed < Deadline, $"The condition did not hold within {Deadline.TotalSeconds} seconds.");
            await Task.Delay(watch.Elapsed.TotalSeconds < 1 ? Pause : LaterPause);
        }
    }

    /// <summary>
    /// Sets up a scenario that must be in place before a real lease expires. If the lease expires first, the setup is repeated with one twice
    /// as long. A failed assertion is never repeated.
    /// </summary>
    /// <param name="setUp">Takes the length of the lease in milliseconds, and returns false if it expired too early.</param>
    public static async Task SetUpWithinLeaseAsync(int shortestMs, Func<int, Task<bool>> setUp)
    {
        for (var ms = shortestMs; !await setUp(ms); ms *= 2)
        {
            Assert.True(ms < Deadline.TotalMilliseconds, $"The setup did not succeed within a lease of {ms} ms.");
        }
    }
}
