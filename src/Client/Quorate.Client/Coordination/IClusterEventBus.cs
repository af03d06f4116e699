using System.Text.Json;

namespace Quorate.Client.Coordination;

/// <summary>Publish and subscribe. Topics are segments with dots between them; in a pattern <c>*</c> stands for one, and <c>#</c> at the end for the rest.</summary>
public interface IClusterEventBus
{
    /// <summary>Publishes to everybody. The event is in the log when this returns.</summary>
    Task PublishClusterAsync(string topic, JsonElement payload, CancellationToken cancellation = default);

    /// <summary>Publishes, without the log, to those who listen now at the same gateway: in this process, unless it talks to a gateway elsewhere.</summary>
    Task PublishLocalAsync(string topic, JsonElement payload, CancellationToken cancellation = default);

    /// <summary>Follows what is published to everybody from now on.</summary>
    Task<Subscription<BusEventView>> SubscribeClusterAsync(string pattern, CancellationToken cancellation = default);

    /// <summary>Follows what is published locally from now on.</summary>
    Task<Subscription<BusEventView>> SubscribeLocalAsync(string pattern, CancellationToken cancellation = default);

    /// <summary>Counts what went over the bus.</summary>
    Task<EventStatistics> GetStatisticsAsync(CancellationToken cancellation = default);

    /// <summary>Replaces the rules by which events are forwarded or dropped.</summary>
    Task ConfigureRoutingAsync(IReadOnlyList<EventRule> rules, CancellationToken cancellation = default);
}
