using Quorate.Common.Upgrades;

namespace Quorate.Contracts;

/// <summary>Lets a test state a problem by its subject, its detail and any message.</summary>
internal static class RecordedProblems
{
    /// <summary>Derives the object and the evidence, as the reader of an older record does.</summary>
    public static HealthProblem Completed(this HealthProblem problem) => OldProblems.Convert(problem);

    public static AlertPeak Completed(this AlertPeak peak, HealthProblem problem) => OldProblems.Convert(peak, problem);

    public static ProblemEvidence Saying(string message) => new() { Recorded = new(message, message) };
}
