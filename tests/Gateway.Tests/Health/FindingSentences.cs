using Quorate.Gateway.Operations.Health;

namespace Quorate.Gateway.Tests;

internal static class FindingSentences
{
    /// <summary>The message of the problem that the finding becomes under a rule.</summary>
    public static string Sentence(this Finding finding, string kind) =>
        HealthProblems.Of(kind, ProblemSeverities.Warning, finding.Target, default).With(finding.Evidence).Message;
}
