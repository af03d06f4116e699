using Quorate.Core.StateMachine.Elections;
using Quorate.Gateway.Elections;
using Quorate.Gateway.Workflows;

namespace Quorate.Gateway.Health;

/// <summary>The failures of applications that the replicated state shows.</summary>
/// <param name="Vacant">The client elections without a leader.</param>
internal sealed record ApplicationFacts(IReadOnlyList<ElectionState> Vacant, IReadOnlyList<FailedRuns> Failed)
{
    public static readonly ApplicationFacts None = new([], []);

    public static ApplicationFacts Read(ElectionMeter elections, FailedRunMeter runs) =>
        new([.. elections.All().Where(election => election.Leader is null)], runs.Read());
}
