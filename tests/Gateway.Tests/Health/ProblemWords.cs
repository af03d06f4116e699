namespace Quorate.Gateway.Tests.Health;

/// <summary>The tests of the rules pass every problem that they raise through this check.</summary>
internal static class ProblemWords
{
    /// <summary>The message of an alert that a test has stored, which no rule wrote.</summary>
    private const string Stored = "Stored.";

    /// <summary>A gateway that is cut off knows only its own state.</summary>
    private const string OfThisGateway = "This gateway";

    /// <summary>Asserts that each message, which notifications carry, has the word of the problem's row.</summary>
    public static IReadOnlyList<HealthProblem> Checked(IReadOnlyList<HealthProblem> problems)
    {
        var words = StateWords.All.Select(word => word.English).ToHashSet();
        foreach (var problem in problems.Where(problem => words.Contains(StateWords.Of(problem))))
        {
            if (problem.Message == Stored || problem.Message.StartsWith(OfThisGateway, StringComparison.Ordinal))
            {
                continue;
            }

            // A sentence can have the singular, and can put the object's name between the parts.
            Assert.All(
                StateWords.Of(problem).Split(' '),
                part => Assert.Contains(part.TrimEnd('s'), problem.Message, StringComparison.OrdinalIgnoreCase));
        }

        return problems;
    }
}
