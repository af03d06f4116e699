namespace Quorate.Contracts;

internal static class ProblemErrors
{
    /// <summary>The error that a library or a server reported, which the problem's message omits. Null if the problem's detail is something else.</summary>
    public static string? Of(HealthProblem problem) => problem.Kind is ProblemKinds.SystemAway or ProblemKinds.RedisAway or ProblemKinds.RegionAway
        or ProblemKinds.NoQuorum or ProblemKinds.ArchiveBehind or ProblemKinds.ChannelFailing or ProblemKinds.LogUntrimmed or ProblemKinds.AnchoringFailed
        ? problem.Detail
        : null;
}
