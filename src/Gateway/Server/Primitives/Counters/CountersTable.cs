using Quorate.Core.StateMachine.Counters;

namespace Quorate.Server.Primitives.Counters;

/// <summary>The list of counters.</summary>
internal sealed class CountersTable : ITable<Counter>
{
    public static IReadOnlyDictionary<string, Func<Counter, long?>> Figures { get; } = new Dictionary<string, Func<Counter, long?>>
    {
        ["value"] = counter => counter.Value,
        ["revision"] = counter => counter.Revision,
        ["modifiedAt"] = counter => counter.ModifiedAt.UnixMs,
    };

    public static string NameOf(Counter item) => item.Name;

    public static IEnumerable<string?> TextsOf(Counter item) => [item.Name];
}
