using System.Text;
using Confluent.Kafka;
using Quorate.Gateway.Adapters;
using Quorate.Gateway.Kafka.Calls;
using Quorate.Gateway.Kafka.Worker;

namespace Quorate.Gateway.Kafka;

/// <summary>Plans the actions on a Kafka.</summary>
internal sealed class KafkaActions(
    KafkaClient kafka, KafkaChecks checks, KafkaReplay replay, KafkaAdministration administration, KafkaOffsets offsets) : ISystemActions
{
    public Task<Plan> PlanAsync(
        ActionInfo action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints, OffsetHistory history) => action.Name switch
    {
        SystemActions.Replay => replay.PlanAsync(target, request, checkpoints),
        SystemActions.Publish => PlanPublishAsync(target, request),
        SystemActions.ResetOffsets => offsets.PlanResetAsync(target, request, history),
        SystemActions.DeleteOffsets => offsets.PlanDeleteAsync(target, request.Topic!, history),
        _ => administration.PlanAsync(action.Name, target, request),
    };

    private async Task<Plan> PlanPublishAsync(string topic, SystemActionRequest request)
    {
        var message = new KafkaMessage(request.Key is null ? null : Encoding.UTF8.GetBytes(request.Key), Encoding.UTF8.GetBytes(request.Value!), []);
        (await checks.RequireDestinationAsync(topic, request.Partition)).Require(message, "The message");
        var produce = new ProduceMessage(new(topic, request.Partition ?? Partition.Any), message);
        return new Plan([new(topic, null, request.Value)], () => kafka.AskAsync("Produce", produce, ProduceMessage.Timeout));
    }
}
