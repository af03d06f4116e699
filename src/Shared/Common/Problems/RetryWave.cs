namespace Quorate.Common.Problems;

/// <summary>The jobs of one queue that have recently begun to fail, and that their library will retry.</summary>
internal static class RetryWave
{
    /// <summary>A job that began to fail earlier belongs to an old retry set.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    /// <summary>Whether a problem counts such jobs.</summary>
    public static bool IsIn(HealthProblem problem) => problem.FailingState is not null;
}
