using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Locks;

internal static class LockFeature
{
    public static IServiceCollection AddLocks(this IServiceCollection services) => services
        .AddRoutes(LockEndpoints.Map)
        .AddResults(LockProblems.Of, LockViews.OutcomeOf)
        .AddOperations<LockOperations>()
        .AddTopic<LockTopic>()
        .AddInstruments<LockMeter>()
        .AddNotices(LockTopic.Tell)
        .AddClients(state => state.Locks.Range("").SelectMany(item =>
            item.Holds.Select(hold => new ClientView(hold.Owner, Holds: 1)).Concat(item.Waits.Select(wait => new ClientView(wait.Owner, Waits: 1)))));
}
