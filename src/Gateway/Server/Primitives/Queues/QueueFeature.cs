using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Metrics;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Queues;

internal static class QueueFeature
{
    public static IServiceCollection AddQueues(this IServiceCollection services) => services
        .AddSingleton<QueueSampler>()
        .AddMonitoringService<QueueSampler>()
        .AddRoutes(QueueEndpoints.Map)
        .AddResults(QueueProblems.Of, QueueViews.OutcomeOf)
        .AddOperations<QueueOperations>()
        .AddSingleton<TrendSet>()
        .AddNotices(QueueNotices.Tell)
        .AddClients(state => state.Queues.Range("").SelectMany(queue =>
            queue.Consumers().Select(consumer => new ClientView(consumer.Name, Messages: consumer.InFlight)).Concat(queue.Waits().Select(wait => new ClientView(wait.Consumer, Waits: 1)))))
        .AddInstruments<QueueMeter>();
}
