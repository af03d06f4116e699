using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Model;

/// <summary>The words for the cluster's own locks and elections.</summary>
public class OwnRowWordsTests
{
    private static readonly Text English = new();

    [Theory]
    [InlineData(0, "long hold")]
    [InlineData(1, "long wait")]
    public void AlertingLock_ReadsLongWait_OnlyWithWaiters(int waiters, string word)
    {
        var row = SystemLock.Of("report", "lock", ["r1"], waiters, null) with
        {
            State = waiters == 0 ? SystemStates.Alerting : SystemStates.Contended,
            Severity = RowSeverities.Warning,
            Problems = [ProblemKinds.LockAwaited],
        };

        Assert.Equal(word, RowWords.Of(row, English, default));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void VacantElection_IsNeitherAPartitionNorAFaultOfTheConsensus(bool isConsortium)
    {
        const string Message = "Election 'a' lost its leader w1 and has no candidate";
        var problem = new HealthProblem(
            ProblemKinds.ElectionVacant, ProblemSeverities.Warning, "a", default, null, "w1", Message, "");
        var states = new Dictionary<string, int> { [SystemStates.Ok] = 1, [SystemStates.Leaderless] = 1 };
        var summary = new FacetSummary(SystemFacets.Leaders, RowSeverities.Warning, 2, 1, states, [problem], [], [])
        {
            Elections = new(1, 1, 1),
        };

        Assert.Equal(Message, ScopeHealth.Of(summary, English, isConsortium)!.Sentence);
    }
}
