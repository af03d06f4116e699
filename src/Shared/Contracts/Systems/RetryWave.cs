namespace Quorate.Contracts;

/// <summary>The jobs of one queue that have recently begun to fail, and that their library will retry.</summary>
/// <param name="State">The one of <see cref="JobStates"/> in which most of them wait.</param>
/// <param name="Errors">Most frequent first. They are payloads.</param>
internal sealed record RetryWave(
    DateTimeOffset Since, DateTimeOffset LastAt, long Count, string State, IReadOnlyList<JobErrorGroup> Errors)
{
    /// <summary>A job that began to fail earlier belongs to an old retry set.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    /// <summary>Whether only a sample of the queue's jobs was read.</summary>
    public bool IsAtLeast { get; init; }

    /// <summary>Whether a problem counts such jobs. Its detail is then their state.</summary>
    public static bool IsIn(HealthProblem problem) => problem is { Kind: ProblemKinds.JobsFailed, Detail: not null };
}
