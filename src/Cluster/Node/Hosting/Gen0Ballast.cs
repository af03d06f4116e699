namespace Quorate.Node.Hosting;

/// <summary>Keeps the garbage collector's budget for generation 0 at the <c>System.GC.Gen0MaxBudget</c> of the program's runtime configuration.</summary>
/// <remarks>
/// The collector sets each budget to a multiple of the bytes that survived the last collection. If few survive, the budget falls to about half of the
/// processor's cache, and a busy gateway pauses ten times a second. Only an environment variable raises that minimum, and a program cannot set it for itself.
/// This class therefore allocates enough bytes after each collection, and keeps them until the next one.
/// </remarks>
public static class Gen0Ballast
{
    /// <summary>The multiple is 20 if this part of the generation survives, and falls quickly below it.</summary>
    private const int PartOfBudget = 16;

    /// <summary>Below the threshold of the large object heap.</summary>
    private const int ArrayBytes = 64 << 10;

    /// <summary>Call this once, and only from a program that owns its process. Does nothing unless the runtime configuration has the setting.</summary>
    public static void Start()
    {
        if (AppContext.GetData("System.GC.Gen0MaxBudget") is not null && GC.GetConfigurationVariables().GetValueOrDefault("GCGen0MaxBudget") is long budget)
        {
            _ = new Renewal(new byte[budget / PartOfBudget / ArrayBytes][]);
        }
    }

    /// <summary>Nothing refers to an instance, so its finalizer runs after the next collection. The ballast survives that collection with it.</summary>
    private sealed class Renewal(byte[][] ballast)
    {
        ~Renewal()
        {
            try
            {
                for (var i = 0; i < ballast.Length; i++)
                {
                    ballast[i] = GC.AllocateUninitializedArray<byte>(ArrayBytes);
                }

                _ = new Renewal(ballast);
            }
            catch (OutOfMemoryException)
            {
                // An exception in a finalizer would end the process. It continues with the collector's own budget.
                Array.Clear(ballast);
            }
        }
    }
}
