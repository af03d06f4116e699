using System.Runtime.CompilerServices;
using Quorate.Gateway.Live;
using Quorate.Gateway.Permissions;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Streaming;

/// <summary>Checks the caller's grants and the system's option <c>allow</c> before any data request, over HTTP or SignalR.</summary>
internal sealed class TopicAccess(SystemSet systems, IServiceProvider services) : IRecordTails
{
    private readonly ConditionalWeakTable<SystemWatch, SystemTopics> _topics = [];

    /// <param name="capability">One of <see cref="SystemCapabilities"/>.</param>
    /// <exception cref="RefusedRequestException">The request is not allowed, or the system does not exist.</exception>
    public SystemTopics Require(string system, string topic, string capability, Rights rights)
    {
        var isRead = capability == SystemCapabilities.Tail;
        var (level, name) = (isRead ? AccessLevels.Read : AccessLevels.Write, $"{system}/{topic}");

        // A broader grant such as data with the prefix 'orders/' is meant for keys and queues, not for the topics of a system named 'orders'.
        if (!rights.Allows(AccessAreas.Systems, level, system)
            && !rights.View.Grants.Any(grant => grant.Area == AccessAreas.Systems && grant.Allows(AccessAreas.Systems, level, name)))
        {
            throw new RefusedRequestException(AccessProblems.Forbidden(AccessAreas.Systems, level, name));
        }

        var watch = systems.Require(system);
        if (watch.View.Capabilities?.Contains(capability) != true)
        {
            throw new RefusedRequestException(
                new ProblemResult(SystemProblems.NotAllowed, $"The connection string of '{system}' does not include allow={capability}."));
        }

        SystemUseEndpoints.RequireForOwnTopics(watch, isRead ? AccessLevels.Read : AccessLevels.Manage, services, rights, topic);
        return _topics.GetValue(watch, _ => new(watch.Attached, watch.Stopping));
    }

    public IAsyncEnumerable<TailMessage> Tail(string system, string topic, TailOptions options, Rights rights, CancellationToken cancel) =>
        new TailViewer(Require(system, topic, SystemCapabilities.Tail, rights), topic, options).FollowAsync(cancel);
}
