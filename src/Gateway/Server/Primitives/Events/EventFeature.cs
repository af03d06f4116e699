using Quorate.Core.StateMachine.Events;
using Quorate.Server.Platform.Live;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Events;

internal static class EventFeature
{
    public static IServiceCollection AddEvents(this IServiceCollection services) => services
        .AddSingleton<EventBus>()
        .AddRoutes(EventEndpoints.Map)
        .AddResults(ProblemOf, OutcomeOf)
        .AddOperations<EventOperations>()
        .AddTopicFamily<BusTopics>();

    private static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result is not CommandResult.EventRoutingMismatch mismatch ? null
        : new ProblemResult(ApiProblems.RevisionMismatch, $"The routing rules have version {mismatch.Version}. Read them again before retrying.")
            .With("current", new CurrentRevision(Value: null, mismatch.Version));

    private static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CommandResult.EventPublished published => new("event_published", new { Id = published.Sequence, published.Forwarded }),
        CommandResult.EventRouted routed => new("event_routed", new { routed.Version }),
        _ => null,
    };
}

/// <summary>The events whose topic matches a pattern.</summary>
internal sealed class BusTopics(ClusterClient cluster, EventBus bus) : ITopicFamily
{
    public string Prefix => Topics.Bus;

    public bool Accepts(string parameter) => TopicPattern.IsPattern(parameter);

    public ITopic Open(string name, string parameter) => new BusTopic(name, parameter, cluster, bus);
}
