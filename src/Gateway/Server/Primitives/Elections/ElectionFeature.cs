using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Elections;

internal static class ElectionFeature
{
    public static IServiceCollection AddElections(this IServiceCollection services) => services
        .AddRoutes(ElectionEndpoints.Map)
        .AddResults(ElectionProblems.Of, ElectionViews.OutcomeOf)
        .AddOperations<ElectionOperations>()
        .AddSingleton<ElectionMeter>().AddSingleton<IInstruments>(provider => provider.GetRequiredService<ElectionMeter>())
        .AddTopic<ElectionTopic>()
        .AddNotices(ElectionTopic.Tell)
        .AddClients(state => state.Elections.Range("").SelectMany(item => item.Candidates.Select(candidate =>
            candidate == item.Leader?.Candidate ? new ClientView(candidate.Name, Holds: 1) : new ClientView(candidate.Name, Waits: 1))));
}
