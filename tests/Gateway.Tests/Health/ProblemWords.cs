namespace Quorate.Gateway.Tests.Health;

/// <summary>The tests of the rules pass every problem that they raise through this check.</summary>
internal static class ProblemWords
{
    /// <summary>Asserts that each message, which notifications carry, has the word of the problem's row.</summary>
    public static IReadOnlyList<HealthProblem> Checked(IReadOnlyList<HealthProblem> problems)
    {
        var words = StateWords.All.Select(word => word.English).ToHashSet();
        foreach (var problem in problems.Where(problem => words.Contains(StateWords.Of(problem))))
        {
            Assert.Contains(StateWords.Of(problem), problem.Message, StringComparison.OrdinalIgnoreCase);
        }

        return problems;
    }
}
