using System.Text.RegularExpressions;

namespace Quorate.Common.Upgrades;

/// <summary>Releases before 0.10.0 stored a problem's message only in the present tense.</summary>
internal static partial class OldSentences
{
    /// <summary>The verbs of the messages that those releases wrote.</summary>
    private static readonly Dictionary<string, string> PastTense = new()
    {
        ["is"] = "was", ["are"] = "were", ["has"] = "had", ["have"] = "had", ["does"] = "did", ["can"] = "could",
        ["cannot"] = "could not", ["will"] = "would", ["may"] = "might", ["accepts"] = "accepted", ["affects"] = "affected",
        ["continues"] = "continued", ["denies"] = "denied", ["expires"] = "was due to expire", ["keeps"] = "kept",
        ["lags"] = "lagged", ["reaches"] = "reached", ["rejects"] = "rejected", ["takes"] = "took", ["uses"] = "used",
    };

    /// <summary>The names and details that the message quotes stay as they are.</summary>
    public static string InPastTense(HealthProblem problem)
    {
        string?[] quoted = [problem.Object.Name, problem.Object.Reads, problem.Detail];
        var names = quoted.OfType<string>().Where(name => name.Contains(' '));
        var kept = names.Select(name => (Start: problem.Message.IndexOf(name, StringComparison.Ordinal), name.Length))
            .Where(name => name.Start >= 0).ToList();

        // An age would count from a time that the sentence no longer names.
        var sentence = LastAge().Replace(problem.Message, ".");
        return QuoteOrWord().Replace(
            sentence, word => IsInName(word) ? word.Value : PastTense.GetValueOrDefault(word.Value, word.Value));

        bool IsInName(Match word) => kept.Exists(name => word.Index >= name.Start && word.Index < name.Start + name.Length);
    }

    [GeneratedRegex(@", the last [a-z0-9, ]+ ago\.$")]
    private static partial Regex LastAge();

    /// <summary>A word after a preposition is a name.</summary>
    [GeneratedRegex(@"(?<=^| )'.*?'(?=[ .,:]|$)|(?<= )(?<! (?:in|of|by|to|on|at) )[a-z]+(?= )", RegexOptions.Singleline)]
    private static partial Regex QuoteOrWord();
}
