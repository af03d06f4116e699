using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>The objects that an action reads or changes. They decide who may run it.</summary>
internal sealed class ActionScope(SystemWatch watch, ActionInfo action, string target, SystemActionRequest request)
{
    /// <summary>Half of the bulk actions on jobs that one account can run in a system.</summary>
    private const int MaxOperationsOfTeam = 2;

    private readonly ContentMove _move = new(action, target, request);
    private List<string> _unpolledTopics = [];

    private string Level => request.Preview is null ? AccessLevels.Read : AccessLevels.Manage;

    /// <summary>An action on a consumer group without a topic changes the offsets in all topics that the group reads.</summary>
    private List<RelatedObject> Related => action.About == ActionObject.ConsumerGroup && Topic is null
        ? [.. GroupTopics.Select(topic => RelatedObject.TopicOf(target, topic))]
        : [];

    private IEnumerable<string> GroupTopics => watch.LagOf(target).Select(row => row.Reads).Union(_unpolledTopics);

    private string? Topic => action.Reads("topic") ? request.Topic : null;

    /// <summary>The objects that the request names. A long key's name begins with the target.</summary>
    private IEnumerable<string> Named => new[] { Subject, _move.Destination }.OfType<string>();

    private string? Subject => action.About switch
    {
        ActionObject.System or ActionObject.Primary => SystemRights.Whole,
        ActionObject.ConsumerGroup when Related is [_, ..] => null,
        _ => Topic ?? target,
    };

    /// <summary>The objects of an action that awaits approval. A request that cannot be understood needs the whole system.</summary>
    /// <exception cref="RefusedRequestException">The requester lacks a grant on one of the objects.</exception>
    public static string[] ObjectsToApprove(HttpContext context, string body)
    {
        var watch = context.RequestServices.GetRequiredService<SystemSet>().Find(Segment("name"));
        if (watch is null || Parse(body) is not { } request)
        {
            context.Rights().RequireIn(AccessLevels.Manage, Segment("name"), SystemRights.Whole);
            return [SystemRights.Whole];
        }

        var scope = new ActionScope(watch, ActionInfo.Of(Segment("action")), Segment("target"), request);
        scope.Require(context);
        return [.. scope.Named, .. scope.Related.Select(each => each.Name)];

        string Segment(string parameter) => SegmentName.Decode((string)context.Request.RouteValues[parameter]!, parameter);
    }

    /// <inheritdoc cref="Require(HttpContext)"/>
    public async Task RequireAsync(HttpContext context)
    {
        // Another gateway may have recorded the change that makes the group known a moment ago.
        if (action.About == ActionObject.ConsumerGroup && Topic is { } topic
            && !context.Rights().ReadsIn(watch.View.Name, target))
        {
            await HistoryOf(context).FindAsync(target, topic);
        }

        if (action.About == ActionObject.ConsumerGroup && !BelongsToTopic(context))
        {
            _unpolledTopics = await watch.UnpolledTopicsAsync(target, context);
        }

        Require(context);
    }

    /// <summary>Checks the request before the system is asked, because the errors of a plan describe the objects.</summary>
    /// <exception cref="RefusedRequestException">
    /// The caller lacks the level for an object, or the action would reveal payloads.
    /// </exception>
    public void Require(HttpContext context)
    {
        var rights = context.Rights();
        if (action.About == ActionObject.ConsumerGroup && _unpolledTopics is [] && !BelongsToTopic(context))
        {
            watch.RequireGroup(target, rights);
        }

        foreach (var name in Named)
        {
            rights.RequireIn(Level, watch.View.Name, name);
        }

        Require(Related, rights);
        _move.RequireNoDisclosure(context, NamesOf(watch), AllSystems(context.RequestServices).Select(NamesOf));
    }

    /// <exception cref="RefusedRequestException">The caller lacks the level for one of the objects.</exception>
    public void Require(IEnumerable<RelatedObject> objects, Rights rights)
    {
        foreach (var related in objects)
        {
            related.Require(rights, Level, watch.View.Name);
        }

        if (request is { Preview: not null } and ({ All: true } or { ErrorGroup: not null }))
        {
            RequireRoomForOperation(rights);
        }
    }

    private static SystemNames NamesOf(SystemWatch system) => new(system.View, system.MaskedConnection ?? "", system.Picture.Rows);

    private static IEnumerable<SystemWatch> AllSystems(IServiceProvider services) =>
        from region in services.GetRequiredService<RegionSet>().Served
        from system in services.GetRequiredService<RegionServices>().Of(region).GetRequiredService<SystemSet>().All
        select system;

    private static SystemActionRequest? Parse(string body)
    {
        try
        {
            return JsonSerializer.Deserialize<SystemActionRequest>(body, ContractJson.Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private OffsetHistory HistoryOf(HttpContext context) =>
        context.RequestServices.GetRequiredService<SystemSet>().OffsetHistoryOf(watch.View);

    /// <summary>
    /// Whether the grant on the request's topic covers the group, although no lag row may connect the two.
    /// </summary>
    private bool BelongsToTopic(HttpContext context)
    {
        if (Topic is not { } topic || !context.Rights().ReadsIn(watch.View.Name, topic))
        {
            return false;
        }

        // A group of Redis is a part of its stream. A group whose offsets were deleted is known from its history.
        return watch.View.Kind != ConnectionString.Kafka || target == ReplayCheckpoints.Group
            || (request.NewGroup == true && watch.LagOf(target) is []) || HistoryOf(context).Has(target, topic);
    }

    private void RequireRoomForOperation(Rights rights)
    {
        var system = watch.View.Name;
        if (rights.AllowsIn(AccessLevels.Manage, system, SystemRights.Whole))
        {
            return;
        }

        var running = (watch.Attached.Find<IJobCatalog>()?.Operations ?? []).Where(each => each.EndedAt is null);
        if (running.Count(each => rights.AllowsIn(AccessLevels.Manage, system, each.Queue)) >= MaxOperationsOfTeam)
        {
            throw new RefusedRequestException(ApiProblems.Overload($"{MaxOperationsOfTeam} operations are already running on your job queues."));
        }
    }
}
