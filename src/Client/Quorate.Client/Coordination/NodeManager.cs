using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Client.Coordination;

internal sealed class NodeManager(QuorateClient client) : INodeManager
{
    private const string Prefix = "nodes/";
    private const string Topic = "nodes.broadcast";

    public async Task<Lease> RegisterAsync(NodeInfo node, TimeSpan? ttl = null, CancellationToken cancellation = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(node.Id);
        var (key, lifetime, sentAt) = (Prefix + node.Id, ttl ?? TimeSpan.FromSeconds(15), BootClock.Instance.GetTimestamp());
        var session = await client.OpenSessionAsync(new((long)lifetime.TotalMilliseconds, key), cancellation);
        var written = await client.PutKeyAsync(key, JsonSerializer.SerializeToElement(node, NodeJson.Default.NodeInfo), sessionId: session.Id, cancellation: cancellation);
        var registration = new RenewedLease(new(key, written.Revision), lifetime, sentAt, RenewAsync, cancel => client.CloseSessionAsync(session.Id, cancellation: cancel))
        {
            Errors = client.ReporterFor($"Renewing the registration of '{node.Id}'"),
        };
        await registration.StartAsync(cancellation);
        return registration;

        async Task<bool> RenewAsync(CancellationToken cancel)
        {
            await client.KeepSessionAliveAsync(session.Id, cancel);
            return (await client.GetKeyAsync(key, cancel)).Revision == written.Revision;
        }
    }

    public async Task<IReadOnlyList<NodeInfo>> DiscoverAsync(CancellationToken cancellation = default)
    {
        var keys = await Answers.AllAsync(cursor => client.ListKeysAsync(Prefix, Answers.PageSize, cursor, cancellation: cancellation));
        var values = await Task.WhenAll(keys.Select(async key => key.Value ?? (await client.GetKeyAsync(key.Key, cancellation).OrNullAsync())?.Value));
        return [.. values.Select(value => value?.Deserialize(NodeJson.Default.NodeInfo)).OfType<NodeInfo>()];
    }

    public async Task<NodeHealth> CheckHealthAsync(string node, CancellationToken cancellation = default) =>
        await client.GetKeyAsync(Prefix + node, cancellation).OrNullAsync() is not null ? NodeHealth.Healthy
        : (await client.GetClusterAsync(cancellation)).Nodes.FirstOrDefault(each => each.Id == node)?.Condition switch
        {
            NodeConditions.Healthy => NodeHealth.Healthy,
            NodeConditions.Behind or NodeConditions.CatchingUp => NodeHealth.Degraded,
            _ => NodeHealth.Offline,
        };

    public Task HandleOfflineAsync(string node, CancellationToken cancellation = default) => client.DeleteKeyAsync(Prefix + node, cancellation: cancellation).OrNullAsync();

    public async Task<ClusterTopology> GetTopologyAsync(CancellationToken cancellation = default) => new(await DiscoverAsync(cancellation), await client.GetClusterAsync(cancellation));

    public Task BroadcastAsync(JsonElement message, CancellationToken cancellation = default) => client.PublishEventAsync(Topic, message, cancellation: cancellation);

    public Task<Subscription<BusEventView>> ListenAsync(CancellationToken cancellation = default) => client.SubscribeEventsAsync(Topic, cancellation);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(NodeInfo))]
internal sealed partial class NodeJson : JsonSerializerContext;
