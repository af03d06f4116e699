namespace Quorate.Testing;

/// <summary>Gateway arguments that keep a busy machine from failing a test.</summary>
internal static class TestTiming
{
    /// <summary>Lengthens the gateway's short deadlines. <see cref="Eventually.Deadline"/> is longer.</summary>
    public const int MinDeadlineMs = 30_000;

    /// <summary>An argument for a test of a deadline.</summary>
    public const string ProductionDeadlines = $"{MinDeadline}=0";

    /// <summary>An argument for a test of failover.</summary>
    public const string ProductionElections = "--Cluster:ElectionTimeoutMs=250-500";

    private const string MinDeadline = "--Internal:MinDeadlineMs";

    /// <summary>A gateway with one of these arguments may have no embedded Raft nodes.</summary>
    private static readonly string[] OtherClusters =
        ["--Deployment:", "--Consensus:", "--Cluster:Log", "--Cluster:Members", "--members"];

    /// <summary>Puts the defaults of tests before a test's own arguments, which override them.</summary>
    /// <param name="forNodes">A long election timeout. In production, a stall of 250 ms causes an election.</param>
    public static string[] WithDefaults(string[] arguments, params string[] forNodes)
    {
        List<string> defaults = [$"{MinDeadline}={MinDeadlineMs}", "--Gateway:WarmUpConsole=false"];
        var hasNodes = !arguments.Any(argument => OtherClusters.Any(argument.StartsWith));
        if (hasNodes)
        {
            defaults.AddRange(forNodes);
        }

        return [.. defaults, .. arguments];
    }
}
