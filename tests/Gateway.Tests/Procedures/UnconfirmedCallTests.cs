using System.Net;
using Microsoft.Extensions.Hosting;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Gateway.Consortium.Procedures;

namespace Quorate.Gateway.Tests.Procedures;

/// <summary>The members agree on blocks, but none of them checks calls.</summary>
[Trait("Category", "Slow")]
public sealed class UnconfirmedCallTests(FourMembers members) : IClassFixture<FourMembers>
{
    [LinuxFact(Needs.Tls13)]
    public async Task Call_ThatNoMemberChecks_FailsAndChangesNothing_AndNoPersonCanConfirmIt()
    {
        await members.AdmitAsync("count", ProcedureApi.Increment);
        await members.Gateway.Service<IEnumerable<IHostedService>>().OfType<CallCheckers>().Single().StopAsync(CancellationToken.None);

        var call = members.Api.CallAsync("count", new { key = "k" });
        Motion? open = null;
        await Eventually.HoldsAsync(() =>
            (open = members.Gateway.Cluster.Peek(state => state.Consortium.Motions().FirstOrDefault(motion => motion.Command is ProcedureCommit))) is not null);
        (await members.Api.PostAsync($"{Routes.Motion(open!.Id)}/vote", """{"member":"m2"}"""))
            .Problem(HttpStatusCode.NotFound, ErrorCodes.MotionNotFound, "id");

        (await call).Problem(HttpStatusCode.Conflict, ErrorCodes.ProcedureUnconfirmed);
        (await members.Api.GetAsync(Routes.Key("k"))).Problem(HttpStatusCode.NotFound, ErrorCodes.KeyNotFound);
    }
}
