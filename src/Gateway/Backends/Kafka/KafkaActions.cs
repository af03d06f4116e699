using System.Text;
using Confluent.Kafka;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Kafka.Calls;
using Quorate.Gateway.Backends.Kafka.Worker;
using Quorate.Gateway.Backends.SchemaRegistry;

namespace Quorate.Gateway.Backends.Kafka;

/// <summary>Plans the actions on a Kafka.</summary>
internal sealed class KafkaActions(
    KafkaClient kafka, KafkaChecks checks, IRecordLog log, KafkaReplay replay, KafkaAdministration administration,
    KafkaOffsets offsets, TopicLookups? lookups)
    : ISystemActions
{
    /// <summary>
    /// A preview's id ends with the identities of its topics, so it does not apply to a topic that was created again.
    /// </summary>
    public async Task<Plan> PlanAsync(
        ActionInfo action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints, OffsetHistory history)
    {
        if (action.Name is SystemActions.ResetOffsets or SystemActions.DeleteRecords)
        {
            request = await WithoutCursorAsync(TopicsOf(action.Name, target, request)[0], request);
        }

        var parts = request.Preview?.Split('~');
        var guard = new LossGuard(request.Preview);
        var plan = await PlanChangeAsync(
            action, target, request with { Preview = parts?[0] }, checkpoints, history, guard);

        var suffix = plan.IdSuffix;
        foreach (var topic in TopicsOf(action.Name, target, request))
        {
            suffix += $"~{(await log.DescribeAsync(topic))?.LogId}";
        }

        return guard.AddTo(plan with { IdSuffix = suffix });
    }

    /// <summary>The plan of <c>delete-group</c> covers the identities of the topics that it finds.</summary>
    private static string[] TopicsOf(string action, string target, SystemActionRequest request) => action switch
    {
        SystemActions.CreateTopic or SystemActions.DeleteGroup => [],
        SystemActions.ResetOffsets or SystemActions.DeleteOffsets => [request.Topic!],
        SystemActions.Replay => [target, request.To!],
        _ => [target],
    };

    /// <summary>Lets <c>to</c> take the cursor of a tail or a page, which is a position in one log.</summary>
    private async Task<SystemActionRequest> WithoutCursorAsync(string topic, SystemActionRequest request)
    {
        var cursor = LogCursor.Parse(request.To);
        if (cursor.LogId is null)
        {
            return request;
        }

        var current = await log.DescribeAsync(topic);
        ActionRequests.Require(
            cursor.LogId == current?.LogId, "to", $"is a cursor of another topic, or of an earlier '{topic}'");
        return request with { To = cursor.Position };
    }

    private Task<Plan> PlanChangeAsync(
        ActionInfo action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints,
        OffsetHistory history, LossGuard guard) => action.Name switch
    {
        SystemActions.Replay => replay.PlanAsync(target, request, checkpoints),
        SystemActions.Publish => PlanPublishAsync(target, request),
        SystemActions.ResetOffsets => PlanResetAsync(target, request, checkpoints, history),
        SystemActions.DeleteOffsets => offsets.PlanDeleteAsync(target, request.Topic!, history),
        SystemActions.DeleteGroup => offsets.PlanDeleteGroupAsync(target, history),
        _ => administration.PlanAsync(action.Name, target, request, guard),
    };

    /// <summary>Restarting the replays of a topic also repeats the messages that a filtered replay has copied.</summary>
    private async Task<Plan> PlanResetAsync(
        string group, SystemActionRequest request, ReplayCheckpoints checkpoints, OffsetHistory history)
    {
        var plan = await offsets.PlanResetAsync(group, request, history);
        if (group != ReplayCheckpoints.Group || request.To != ResetTargets.Earliest)
        {
            return plan;
        }

        const string Note = "The next replay also repeats the messages that a replay with a filter has copied.";
        return plan with { Apply = ApplyAsync, Consequences = [.. plan.Consequences, Note] };

        async Task ApplyAsync()
        {
            await plan.Apply();
            await checkpoints.DropMatchesAsync(request.Topic!, EndOf);
        }

        long EndOf(int partition) => request.Partition is null || request.Partition == partition ? long.MaxValue : 0;
    }

    private async Task<Plan> PlanPublishAsync(string topic, SystemActionRequest request)
    {
        var message = new KafkaMessage(request.Key is null ? null : Encoding.UTF8.GetBytes(request.Key), Encoding.UTF8.GetBytes(request.Value!), []);
        (await checks.RequireDestinationAsync(topic, request.Partition)).Require(message, "The message");
        var produce = new ProduceMessage(new(topic, request.Partition ?? Partition.Any), message);
        var check = new RecordCheck(lookups, topic, request.Strict != false);
        await check.AddSentAsync(new(Partition.Any, message.Key, message.Value, message.Headers), prefix: "");
        return check.AddTo(
            new([new(topic, null, request.Value)], () => kafka.AskAsync("Produce", produce, ProduceMessage.Timeout)));
    }
}
