using System.Text.Json;

namespace Quorate.Client.Coordination;

internal sealed class ClusterEventBus(QuorateClient client) : IClusterEventBus
{
    public Task PublishClusterAsync(string topic, JsonElement payload, CancellationToken cancellation = default) =>
        client.PublishEventAsync(topic, payload, EventScopes.Cluster, cancellation: cancellation);

    public Task PublishLocalAsync(string topic, JsonElement payload, CancellationToken cancellation = default) =>
        client.PublishEventAsync(topic, payload, EventScopes.Local, cancellation: cancellation);

    public Task<Subscription<BusEventView>> SubscribeClusterAsync(string pattern, CancellationToken cancellation = default) =>
        client.SubscribeEventsAsync(pattern, item => item.Scope == EventScopes.Cluster ? item : null, cancellation);

    public async Task<Subscription<BusEventView>> SubscribeLocalAsync(
        string pattern, CancellationToken cancellation = default)
    {
        var subscription = await client.SubscribeEventsAsync(
            pattern, item => item.Scope == EventScopes.Local ? item : null, cancellation);

        // A gap concerns the cluster's events. Local ones are never retained.
        subscription.ContinuesAfterGaps = true;
        return subscription;
    }

    public Task<EventStatistics> GetStatisticsAsync(CancellationToken cancellation = default) => client.GetEventStatisticsAsync(cancellation);

    public Task ConfigureRoutingAsync(IReadOnlyList<EventRule> rules, CancellationToken cancellation = default) => client.PutEventRoutingAsync(rules, cancellation: cancellation);
}
