using Quorate.Dashboard.Model;
using static Quorate.Contracts.ProblemKinds;

namespace Quorate.Dashboard.Tests.Model;

public class OverrideProposalTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    /// <summary>The alert had the value 40, lasted for the given time, and ended an hour ago.</summary>
    [Theory]
    [InlineData(JobsUnattended, 85, 40.0, null, 180)]
    [InlineData(ReaderStuck, 200, null, null, 300)]
    [InlineData(QueueUnattended, 85, 40.0, null, 180)]
    [InlineData(LockAwaited, 700, 9.0, null, 1800)]
    [InlineData(NodeAway, 10, null, null, 30)]
    [InlineData(JobsFailed, 85, null, 100.0, null)]
    [InlineData(JobsBehind, 200, 900.0, 2000.0, null)]
    [InlineData(JobsBehind, 200, null, null, 300)]
    [InlineData(QueueFull, 20, 95.0, 100.0, null)]
    [InlineData(QueueFull, 20, 100.0, null, 30)]
    [InlineData(ReaderStuck, 86_400, null, null, 129_600)]
    [InlineData(ReaderStuck, 604_800, null, null, 950_400)]
    [InlineData(JobsUnattended, 3_000_000, null, 100.0, null)]
    [InlineData(NodeAway, 3_000_000, null, null, null)]
    public void Proposal_IsAboveWhatWasSeen(string kind, int lasted, double? highest, double? threshold, int? seconds)
    {
        var end = Now.AddHours(-1);
        var problem = new HealthProblem(kind, "warning", "cache/mail", end.AddSeconds(-lasted), 40, null, "", "").Completed();

        var request = OverrideProposal.Of([new("id", kind, AlertStates.Resolved, problem, null, end)], highest, Now).Request;

        Assert.Equal(new(threshold, seconds * 1000L, threshold is null && seconds is null ? false : null), request);
    }
}
