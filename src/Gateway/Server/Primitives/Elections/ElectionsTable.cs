using Quorate.Core.StateMachine.Elections;

namespace Quorate.Server.Primitives.Elections;

/// <summary>The list of elections.</summary>
internal sealed class ElectionsTable : ITable<ElectionState>
{
    public static IReadOnlyDictionary<string, Func<ElectionState, long?>> Figures { get; } = new Dictionary<string, Func<ElectionState, long?>>
    {
        ["leadingSince"] = state => state.Leader?.From.UnixMs,
        ["waiting"] = state => state.Waiting.Count,
        ["fencingToken"] = state => state.NewestToken,
    };

    public static string NameOf(ElectionState item) => item.Name;

    public static IEnumerable<string?> TextsOf(ElectionState item) => [item.Name, .. item.Candidates.Select(candidate => candidate.Name)];
}
