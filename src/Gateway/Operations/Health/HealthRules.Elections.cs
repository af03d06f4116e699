using Quorate.Core.StateMachine.Elections;

namespace Quorate.Gateway.Health;

/// <summary>The health problems of client elections.</summary>
internal static partial class HealthRules
{
    /// <summary>A leader that resigned has ended its work deliberately.</summary>
    private static IEnumerable<Finding> VacantElections(HealthFacts facts) =>
        from election in facts.Applications.Vacant
        where election.Past is [.., { Cause: not TermEnd.Resigned }]
        let last = election.Past[^1]
        let since = DateTimeOffset.FromUnixTimeMilliseconds(last.To.UnixMs)
        select new Finding(
            election.Name,
            $"Election '{election.Name}' lost its leader {last.Leader} and has no candidate.",
            Detail: last.Leader,
            Since: since,
            Measure: (facts.Now - since).TotalHours);
}
