using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Json.Schema;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>
/// JsonSchema.Net limits neither its recursion nor its patterns. <see cref="JsonSchemaRewriter"/> puts this keyword
/// first in every subschema, where it throws before the library can exceed a limit.
/// </summary>
internal sealed class JsonSchemaBounds : IKeywordHandler
{
    public const string Keyword = "quorate:bounds";

    private const int MaxSubschemas = 10_000;
    private const int MaxSteps = 100_000;
    private const int MaxPathSegments = 500;
    private const int MaxPatternLength = 4096;

    /// <summary>The library compares the items within one step, which no deadline interrupts.</summary>
    private const int MaxUniqueItems = 2000;

    private static readonly TimeSpan MaxMatchTime = TimeSpan.FromSeconds(1);

    /// <summary>The library passes no state of its caller to a keyword, but it evaluates on one thread.</summary>
    private static readonly ThreadLocal<Run> Current = new();

    private int _subschemas;

    public string Name => Keyword;

    /// <summary>Starts the budget of one value on this thread.</summary>
    public static void Begin(TimeSpan limit) => Current.Value = new(limit);

    public object? ValidateKeywordValue(JsonElement value) => null;

    public void BuildSubschemas(KeywordData keyword, BuildContext context)
    {
        _subschemas++;
        Require(_subschemas <= MaxSubschemas, $"The schema has more than {MaxSubschemas} subschemas.");
        var schema = context.LocalSchema;
        var costs = new Costs([], [], schema.TryGetProperty("uniqueItems", out _));
        if (schema.TryGetProperty("pattern", out var pattern))
        {
            costs.OfText.Add(RegexOf(pattern.ToString()));
        }

        if (schema.TryGetProperty("patternProperties", out var patterns))
        {
            costs.OfNames.AddRange(patterns.EnumerateObject().Select(each => RegexOf(each.Name)));
        }

        keyword.Value = costs;
    }

    public KeywordEvaluation Evaluate(KeywordData keyword, EvaluationContext context)
    {
        Current.Value!.Step();
        RuntimeHelpers.EnsureSufficientExecutionStack();
        Require(context.EvaluationPath.SegmentCount <= MaxPathSegments, "The schema is nested too deeply.");
        var costs = (Costs)keyword.Value!;
        var value = context.Instance;
        switch (value.ValueKind)
        {
            case JsonValueKind.String when costs.OfText.Count > 0:
                MatchInTime(costs.OfText, value.GetString()!);
                break;
            case JsonValueKind.Object when costs.OfNames.Count > 0:
                foreach (var member in value.EnumerateObject())
                {
                    MatchInTime(costs.OfNames, member.Name);
                }

                break;
            case JsonValueKind.Array:
                var limit = costs.ComparesItems ? MaxUniqueItems : MaxSteps;
                Require(value.GetArrayLength() <= limit, $"An array has more than {limit} items.");
                break;
        }

        return KeywordEvaluation.Ignore;
    }

    private static Regex RegexOf(string pattern)
    {
        Require(pattern.Length <= MaxPatternLength, "A pattern is too long.");
        return new(pattern, RegexOptions.ECMAScript, MaxMatchTime);
    }

    /// <summary>The library repeats these matches without a timeout.</summary>
    private static void MatchInTime(List<Regex> patterns, string text)
    {
        foreach (var pattern in patterns)
        {
            Current.Value!.Step();
            _ = pattern.IsMatch(text);
        }
    }

    private static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidDataException(otherwise);
        }
    }

    private sealed record Costs(List<Regex> OfText, List<Regex> OfNames, bool ComparesItems);

    private sealed class Run(TimeSpan limit)
    {
        private readonly long _began = RealTime.Clock.GetTimestamp();
        private int _steps;

        public void Step()
        {
            _steps++;
            Require(_steps <= MaxSteps && RealTime.Clock.GetElapsedTime(_began) < limit, "Validation takes too long.");
        }
    }
}
