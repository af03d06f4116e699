using System.Globalization;
using Quorate.Node.Hosting;

namespace Quorate.Node.Tests.Processes;

public sealed class Gen0BallastTests
{
    private const int Collections = 20;

    [Fact]
    public void Collections_AreTheConfiguredBudgetApart_WhenNothingElseSurvives()
    {
        using var node = NodeProcess.Start(new Dictionary<string, string?> { ["DOTNET_STARTUP_HOOKS"] = typeof(Gen0BallastTests).Assembly.Location }, "--help");
        node.AwaitExit();

        Assert.InRange(double.Parse(node.Output.Split('\n')[0], CultureInfo.InvariantCulture), 7, 9);
    }

    /// <summary>Runs in a process with the node's runtime configuration. Prints the median of the MiB allocated between two collections.</summary>
    internal static void Measure()
    {
        Gen0Ballast.Start();
        var intervals = new List<double>();
        while (intervals.Count < Collections)
        {
            var (count, bytes) = (GC.CollectionCount(0), GC.GetTotalAllocatedBytes());
            GC.WaitForPendingFinalizers();
            while (GC.CollectionCount(0) == count)
            {
                GC.KeepAlive(new byte[4096]);
            }

            intervals.Add((GC.GetTotalAllocatedBytes() - bytes) / (double)(1 << 20));
        }

        Console.WriteLine(intervals.Order().ElementAt(Collections / 2).ToString(CultureInfo.InvariantCulture));
    }
}
