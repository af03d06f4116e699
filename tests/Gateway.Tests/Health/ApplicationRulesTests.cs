using Quorate.Client;
using Quorate.Core.StateMachine.Workflows;
using Quorate.Gateway.Operations.Health;
using Quorate.Server.Primitives.Workflows;

namespace Quorate.Gateway.Tests.Health;

/// <summary>Failures of applications raise problems although the cluster is healthy.</summary>
[Collection(GuardedFixture.Name)]
public sealed class ApplicationRulesTests(GuardedFixture gateways)
{
    private QuorateClient Admin => gateways.Admin;

    [Fact]
    public async Task Election_IsAProblem_WhileItsExpiredLeaderHasNoSuccessor()
    {
        await Admin.CampaignAsync("vacancy/resigned", new("worker-1", TtlMs: 600_000));
        await Admin.ResignAsync("vacancy/resigned", new("worker-1"));
        await Admin.CampaignAsync("_system/vacancy", new("gateway-1", TtlMs: 1000));
        await Admin.CampaignAsync("vacancy/lost", new("worker-1", TtlMs: 1000));

        await gateways.Time.UntilAsync(() => Vacant().Contains("vacancy/lost"));
        Assert.DoesNotContain("vacancy/resigned", Vacant());
        Assert.DoesNotContain("_system/vacancy", Vacant());

        await Admin.CampaignAsync("vacancy/lost", new("worker-2", TtlMs: 600_000));
        await gateways.Time.UntilAsync(() => !Vacant().Contains("vacancy/lost"));

        IEnumerable<string?> Vacant() =>
            gateways.Plain.Service<HealthMonitor>().Verdicts.Where(each => each.Rule == ProblemKinds.ElectionVacant).Select(each => each.Problem.Subject);
    }

    [Fact]
    public async Task FailedRun_IsAProblemOfItsWorkflow_ThatOnlyItsReadersSee()
    {
        const string Workflow = "failing/a";
        await Admin.PutWorkflowAsync(Workflow, new([new("work")]));
        await Admin.StartRunAsync(Workflow, new("first"));
        var task = await Admin.TakeTaskAsync(Workflow, new("worker-1", 600_000));
        await Admin.FailTaskAsync(Workflow, new(task!.FencingToken, "No stock.", Retry: false));

        await gateways.Time.UntilAsync(async () => (await Admin.GetProblemsAsync()).Items.Any(IsOurs));
        var other = gateways.At(gateways.Plain, await gateways.TokenAsync("failing-other", "developer:other/"));
        Assert.DoesNotContain((await other.GetProblemsAsync()).Items, IsOurs);

        static bool IsOurs(HealthProblem problem) => problem is { Kind: ProblemKinds.RunsFailed, Subject: Workflow, Value: 1 };
    }

    [Theory]
    [InlineData(30, 10, 1)]
    [InlineData(600, 900, 1)]
    [InlineData(600, 10, 0)]
    public void FailedRun_Counts_ForAnHourAndUntilARunCompletes(int failedMinutesAgo, int completedMinutesAgo, int expected)
    {
        var now = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

        var found = FailedRunMeter.Count([("w", RunStatus.Failed, Ago(failedMinutesAgo)), ("w", RunStatus.Completed, Ago(completedMinutesAgo))], now);

        Assert.Equal(expected, found.Sum(runs => runs.Count));

        long Ago(int minutes) => now.AddMinutes(-minutes).ToUnixTimeMilliseconds();
    }
}
