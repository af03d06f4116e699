namespace Quorate.Contracts;

/// <summary>The jobs of one queue that have recently begun to fail, and that their library will retry.</summary>
internal static class RetryWave
{
    /// <summary>A job that began to fail earlier belongs to an old retry set.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    /// <summary>Whether a problem counts such jobs. Its detail is then their state.</summary>
    public static bool IsIn(HealthProblem problem) => problem is { Kind: ProblemKinds.JobsFailed, Detail: not null };
}
