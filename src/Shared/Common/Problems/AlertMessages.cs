using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json;
using Quorate.Common.Messages;
using Quorate.Common.Upgrades;

namespace Quorate.Common.Problems;

/// <summary>Carries a problem in the timeline entry of its alert, so that a reader can authorize and translate it.</summary>
[RequiresUnreferencedCode("Serializes JSON by reflection. The native programs do not use it.")]
[RequiresDynamicCode("Serializes JSON by reflection. The native programs do not use it.")]
internal static class AlertMessages
{
    public static CodedMessage Of(string code, HealthProblem problem) => CodedMessage.Of(
        code, ("problem", problem.Message), ("kind", problem.Kind), ("subject", problem.Subject), ("value", problem.Value),
        ("detail", problem.Detail), ("cause", problem.Cause), ("isAtLeast", problem.IsAtLeast), ("facet", problem.Facet),
        ("object", JsonSerializer.Serialize(problem.Object, ContractJson.Options)),
        ("evidence", JsonSerializer.Serialize(problem.Evidence, ContractJson.Options)));

    /// <summary>The problem of an entry of the kind <c>alert</c>, without its times and its advice.</summary>
    public static HealthProblem ProblemOf(EventView entry)
    {
        var given = entry.Arguments ?? new Dictionary<string, string>();
        var hasValue = double.TryParse(given.GetValueOrDefault("value"), CultureInfo.InvariantCulture, out var value);
        var isStated = bool.TryParse(given.GetValueOrDefault("isAtLeast"), out var isAtLeast);
        var problem = new HealthProblem(
            given.GetValueOrDefault("kind", entry.Who ?? ""), entry.Severity, entry.Subject, entry.At, hasValue ? value : null,
            given.GetValueOrDefault("detail"), given.GetValueOrDefault("problem", entry.Message), "")
        {
            Cause = given.GetValueOrDefault("cause"),
            Facet = given.GetValueOrDefault("facet"),
            IsAtLeast = isStated ? isAtLeast : null,
        };
        if (!given.TryGetValue("object", out var about))
        {
            return OldProblems.Convert(problem);
        }

        return problem with
        {
            Object = JsonSerializer.Deserialize<ProblemObject>(about, ContractJson.Options)!,
            Evidence = JsonSerializer.Deserialize<ProblemEvidence>(given["evidence"], ContractJson.Options)!,
        };
    }
}
