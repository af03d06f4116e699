using Quorate.Core.StateMachine.Barriers;

namespace Quorate.Server.Primitives.Barriers;

/// <summary>The list of barriers.</summary>
internal sealed class BarriersTable : ITable<BarrierState>
{
    public static IReadOnlyDictionary<string, Func<BarrierState, long?>> Figures { get; } = new Dictionary<string, Func<BarrierState, long?>>
    {
        ["waiting"] = barrier => barrier.WaitingCount,
        ["missing"] = barrier => barrier.Parties - barrier.WaitingCount,
        ["inside"] = barrier => barrier.Members.Count - barrier.WaitingCount,
        ["waitingSince"] = barrier => barrier.Waiting.FirstOrDefault()?.Since.UnixMs,
    };

    public static string NameOf(BarrierState item) => item.Name;

    public static IEnumerable<string?> TextsOf(BarrierState item) => [item.Name, .. item.Members.Select(party => party.Name)];
}
