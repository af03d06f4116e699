using System.Runtime.CompilerServices;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>Admits the requests for a topic, over HTTP or SignalR.</summary>
internal sealed class TopicAccess(SystemSet systems, IServiceProvider services) : IRecordTails
{
    private readonly ConditionalWeakTable<SystemWatch, SystemTopics> _topics = [];

    /// <param name="capability">One of <see cref="SystemCapabilities"/>.</param>
    /// <exception cref="RefusedRequestException">The request is not allowed, or the system does not exist.</exception>
    public SystemTopics Require(string system, string topic, string capability, Rights rights)
    {
        var isRead = capability == SystemCapabilities.Tail;
        var watch = systems.Require(system, topic, capability, isRead ? AccessLevels.Read : AccessLevels.Write, rights);
        SystemUseEndpoints.RequireForOwnTopics(watch, isRead ? AccessLevels.Read : AccessLevels.Manage, services, rights, topic);
        return _topics.GetValue(watch, _ => new(watch.Attached, watch.Time, watch.Stopping));
    }

    public IAsyncEnumerable<TailMessage> Tail(string system, string topic, TailOptions options, Rights rights, CancellationToken cancel)
    {
        var topics = Require(system, topic, SystemCapabilities.Tail, rights);

        // The hub has the limits of the query parameters.
        Names.RequireText("key", options.Key ?? "", Names.MaxBytes);
        Names.RequireText("header", options.Header ?? "", Names.MaxBytes);
        Names.RequireText("field", options.Field ?? "", Names.MaxBytes);
        Names.RequireText("text", options.Text ?? "", Names.MaxBytes);
        Names.RequireText("value", options.Value ?? "", Names.MaxBytes);
        Names.RequireText(ChosenTypes.KeyField, options.KeyType ?? "", Names.MaxBytes);
        Names.RequireText(ChosenTypes.ValueField, options.ValueType ?? "", Names.MaxBytes);
        return topics.Log is IEntryLog log ? EntryTail.FollowAsync(topics, log, topic, options, rights, cancel)
            : new TailViewer(topics, topic, options, rights).FollowAsync(cancel);
    }
}
