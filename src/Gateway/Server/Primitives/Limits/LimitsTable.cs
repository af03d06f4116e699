namespace Quorate.Server.Primitives.Limits;

/// <summary>The list of rate limits.</summary>
internal sealed class LimitsTable : ITable<LimitView>
{
    public static IReadOnlyDictionary<string, Func<LimitView, long?>> Figures { get; } = new Dictionary<string, Func<LimitView, long?>>
    {
        ["used"] = limit => limit.Used,
        ["permits"] = limit => limit.Permits,
        ["windowMs"] = limit => limit.WindowMs,
        ["held"] = limit => limit.Held,
        ["keys"] = limit => limit.Keys,
    };

    public static string NameOf(LimitView item) => item.Name;

    public static IEnumerable<string?> TextsOf(LimitView item) => [item.Name];
}
