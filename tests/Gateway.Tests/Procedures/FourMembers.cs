using System.Net;
using Quorate.Core.StateMachine;
using Quorate.Node.Access;
using IConsortium = Quorate.Server.Platform.Api.IConsortium;

namespace Quorate.Gateway.Tests.Procedures;

/// <summary>Four members in one process. The API acts as m1.</summary>
public sealed class FourMembers : LinuxFixture
{
    public ClusterFixture Gateway { get; private set; } = null!;

    public ApiClient Api => Gateway.Api;

    public override async Task InitializeAsync() =>
        Gateway = await ClusterFixture.StartAsync("--Deployment:Mode=P2P", "--FaultInjection:Enabled=true", "--Auth:Mode=Tokens");

    public override Task DisposeAsync() => Gateway.DisposeAsync();

    /// <summary>Expects a request to have opened a motion, and completes it with the votes of m2 and m3.</summary>
    public Task PassAsync(Answer request) => PassAsync(request.Problem(HttpStatusCode.Conflict, ErrorCodes.AgreementRequired)["motion"].GetInt64());

    public async Task SetPolicyAsync(string area, string prefix, int required, params string[] members) => await PassAsync(
        (await Api.PostAsync(Routes.Motions, ProcedureApi.Json(new { setPolicy = new PolicySpec(area, members, prefix, required) }))).Ok()["id"].GetInt64());

    public async Task AdmitAsync(string name, string body, params AccessGrant[] grants) => await PassAsync(await Api.StoreAsync(name, body, grants));

    internal ClusterClient Member(string name) => Gateway.Service<IConsortium>().ClusterOf(name)!;

    /// <summary>Signs a command as a member, with none of a gateway's checks.</summary>
    internal Task<CommandResult> SignAsync(string member, Command command) =>
        Member(member).ExecuteAsync(command, WriteOptions.None, CancellationToken.None);

    private async Task PassAsync(long motion)
    {
        foreach (var (member, status) in new[] { ("m2", MotionStatuses.Pending), ("m3", MotionStatuses.Passed) })
        {
            Assert.Equal(status, (await Api.PostAsync($"{Routes.Motion(motion)}/vote", ProcedureApi.Json(new { member }))).Ok()["status"].GetString());
        }
    }
}
