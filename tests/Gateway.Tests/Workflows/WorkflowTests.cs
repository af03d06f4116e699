using System.Net;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.Gateway.Tests.Workflows;

/// <summary>What is refused, and to whom. How runs go is in the scenarios of the client library.</summary>
[Collection(GuardedFixture.Name)]
public sealed class WorkflowTests(GuardedFixture gateways) : IDisposable
{
    private static readonly JsonElement One = JsonElement.Parse("1");

    private readonly ApiClient _api = new(gateways.Plain.Address, token: gateways.Plain.Token);

    public void Dispose() => _api.Dispose();

    [Theory]
    [InlineData("steps", "")]
    [InlineData("steps[0].name", "null")]
    [InlineData("steps[1].name", """{"name":"a"},{"name":"a"}""")]
    [InlineData("steps[0].after", """{"name":"a","after":["x"]}""")]
    [InlineData("steps[1].after", """{"name":"a","after":["b"]},{"name":"b","after":["a"]}""")]
    [InlineData("steps[0].kind", """{"name":"a","kind":"loop"}""")]
    [InlineData("steps[0].voters", """{"name":"a","voters":["x"]}""")]
    [InlineData("steps[0].delayMs", """{"name":"a","kind":"timer"}""")]
    [InlineData("steps[0].quorum", """{"name":"a","kind":"approval","voters":["x"],"quorum":2}""")]
    public async Task Definition_ThatIsNone_IsRefusedWithItsField(string field, string steps) =>
        (await _api.PutAsync(Routes.Workflow("bad"), $$"""{"steps":[{{steps}}]}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Theory]
    [InlineData("change.then", """{"then":[],"then":[{"op":"delete","key":"k"}]}""")]
    [InlineData("change", """{"else":[{"op":"delete","key":"k"}]}""")]
    [InlineData("change.then[0].key", """{"then":[{"op":"delete"}]}""")]
    public async Task Change_ThatIsNotOneThing_IsRefused(string field, string change) =>
        (await _api.PostAsync(Routes.Proposals, $$"""{"subject":"s","voters":["a"],"change":{{change}}}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, field);

    [Fact]
    public async Task Proposal_WhoseConditionHoldsNoMore_FailsWhole()
    {
        var proposed = await _api.PostAsync(
            Routes.Proposals, """{"subject":"s","voters":[],"autoCommit":false,"change":{"compare":[{"key":"taken","exists":false}],"then":[{"op":"put","key":"taken","value":2}]}}""");
        await gateways.Admin.PutKeyAsync("taken", One);

        Assert.Equal(ProposalStatuses.Failed, (await gateways.Admin.CommitProposalAsync(proposed.Ok()["id"].GetInt64())).Status);
        Assert.Equal(1, (await gateways.Admin.GetKeyAsync("taken")).Version);
    }

    [Fact]
    public async Task Proposal_GivesNobodyRights_AndEachVoterOneVote()
    {
        var (team, voter, stranger) = (await gateways.SomebodyAsync("proposer", "developer:own/"), await gateways.SomebodyAsync("voter", "metrics"), await gateways.SomebodyAsync("bystander", "metrics"));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, team.ProposeAsync(new("own/x", [], new(Then: [new Operation.Put("foreign", One)]))));
        var id = (await team.ProposeAsync(new("own/x", ["voter"], new(Then: [new Operation.Put("own/x", One)])))).Id;

        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, team.VoteAsync(id, new(true)));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, team.VoteAsync(id, new(true, "voter")));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, voter.WithdrawProposalAsync(id));
        await GuardedFixture.RefusedAsync(ErrorCodes.ApprovalNotFound, stranger.GetProposalAsync(id));
        await GuardedFixture.RefusedAsync(ErrorCodes.ApprovalNotFound, voter.ApproveAsync(id));
        Assert.Equal(id, Assert.Single((await voter.ListProposalsAsync(waiting: true)).Items).Id);
        Assert.Equal(ProposalStatuses.Committed, (await voter.VoteAsync(id, new(true))).Status);
        Assert.Empty((await voter.ListProposalsAsync(waiting: true)).Items);
    }

    [Fact]
    public async Task Tasks_StayWithinTheirTeam_AndWithWhoTookThem()
    {
        var (one, other) = (await gateways.SomebodyAsync("flow-1", "developer:flow/"), await gateways.SomebodyAsync("flow-2", "developer:flow/"));
        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, one.PutWorkflowAsync("flow/w", new([new("a", Compensation: "foreign")])));
        var defined = await one.PutWorkflowAsync("flow/w", new([new("a")]));
        Assert.Equal(1, (await one.PutWorkflowAsync("flow/w", new(defined.Steps))).Version);
        await gateways.Admin.PutWorkflowAsync("foreign", new([new("a")]));
        await gateways.Admin.StartRunAsync("foreign", new());
        Assert.Equal((true, false), ((await one.StartRunAsync("flow/w", new("r"))).Changed, (await other.StartRunAsync("flow/w", new("r"))).Changed));
        await GuardedFixture.RefusedAsync(ErrorCodes.RunConflict, one.StartRunAsync("flow/w", new("r", One)));
        await one.StartRunAsync("flow/w", new("s"));
        var task = await one.TakeTaskAsync("flow/w", new("worker"));

        await GuardedFixture.RefusedAsync(ErrorCodes.Forbidden, other.CompleteTaskAsync("flow/w", new(task!.FencingToken)));
        await GuardedFixture.RefusedAsync(ErrorCodes.LeaseLost, other.CompleteTaskAsync("flow/other", new(task.FencingToken)));
        Assert.Equal(["r", "s"], (await Answers.AllAsync(cursor => one.ListRunsAsync(limit: 1, cursor: cursor))).Select(run => run.Id));
        Assert.Equal(2, (await one.ListRunsOfAsync("flow/w", null, null, null, null, null, null, default)).Total);
        Assert.Empty((await one.ListRunsOfAsync("flow/", null, null, null, null, null, null, default)).Items);
    }
}
