namespace Quorate.Common.Problems;

/// <summary>The jobs of one queue that have recently begun to fail, and that their library will retry.</summary>
internal static class RetryWave
{
    /// <summary>Fewer jobs say nothing about their queue, even if they are all that it has.</summary>
    public const int FewJobs = 3;

    /// <summary>A job that began to fail earlier begins no wave.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    /// <summary>The attempts within this time decide whether jobs keep failing.</summary>
    public static readonly TimeSpan Evidence = TimeSpan.FromMinutes(4);

    /// <summary>Whether a problem counts such jobs.</summary>
    public static bool IsIn(HealthProblem problem) => problem.FailingState is not null;
}
