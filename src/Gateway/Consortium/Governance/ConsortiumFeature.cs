using System.Runtime.CompilerServices;
using Quorate.Server.Cluster.FaultInjection;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Byzantine mode. Only code that runs in no other mode, such as <see cref="ConsortiumHost"/>, may name its assemblies.</summary>
internal static class ConsortiumFeature
{
    /// <summary>The routes exist in every mode, so that the API has one description.</summary>
    public static IServiceCollection AddConsortium(this IServiceCollection services) => services
        .AddInstruments<ConsortiumMeter>()
        .AddInstruments<ClusterLinkMeter>()
        .AddRoutes(ConsortiumEndpoints.Map)
        .AddRoutes(ClusterLinkEndpoints.Map)
        .AddResults(ClusterLinkProblems.Of, ClusterLinkProblems.OutcomeOf)
        .AddRoutes(MotionEndpoints.Map)
        .AddRoutes(StakeEndpoints.Map)
        .AddResults(StakeProblems.Of, StakeProblems.OutcomeOf)
        .AddResults(ConsortiumProblems.Of, ConsortiumProblems.OutcomeOf);

    /// <summary>Registers the members of this process. It is not inlined, so that other modes do not load its types.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static void AddMembers(this IServiceCollection services, bool injectsFaults)
    {
        services.AddSingleton<ConsortiumHost>().AddSingleton<IConsortium>(provider => provider.GetRequiredService<ConsortiumHost>());
        if (injectsFaults)
        {
            services.AddSingleton<IFaultInjector, MemberFaults>();
        }
    }
}
