using Quorate.Gateway.Consortium.Anchoring;
using Quorate.Gateway.Consortium.Governance;
using Quorate.Gateway.Consortium.Procedures;
using Quorate.Server;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Consortium;

/// <summary>Byzantine mode: the members of this process, motions, stake, links and anchoring.</summary>
internal sealed class ConsortiumModule : GatewayModule
{
    public override void AddToCluster(WebApplicationBuilder builder, ClusterOptions cluster)
    {
        if (cluster.Consortium is not null)
        {
            builder.Services.AddMembers(GatewayConfiguration.FaultInjectionEnabled(builder.Configuration));
            builder.Services.AddSingleton<ICommitStrategy, ConfirmedCommits>().AddHostedService<CallCheckers>();
        }

        if (cluster.Consortium?.Anchoring is not null)
        {
            builder.Services.AddAnchorer();
        }
    }

    public override void AddToRegion(IServiceCollection services) => services.AddConsortium().AddAnchorProofs();
}
