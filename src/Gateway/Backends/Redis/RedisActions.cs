using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Redis.Jobs;
using Quorate.Gateway.Backends.Redis.Jobs.Actions;
using Quorate.Gateway.Backends.Redis.Keys;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>Routes each action to its planner. A raw action must not corrupt the keys of a job library.</summary>
internal sealed class RedisActions(
    RedisLockRelease release, RedisQueueActions queues, RedisFailover failover, JobActions jobs, JobKeyGuard guard,
    JobQueues jobQueues,
    RedisKeyActions keys, RedisGroupReset reset) : ISystemActions
{
    public Task<Plan> PlanAsync(
        ActionInfo action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints, OffsetHistory history) => action switch
    {
        { About: ActionObject.JobQueue } => PlanJobsAsync(action.Name, target, request),
        { About: ActionObject.Key or ActionObject.PendingEntries } => keys.PlanAsync(action.Name, target, request),
        { Name: SystemActions.ResetOffsets } => reset.PlanAsync(target, request, history),
        { Name: SystemActions.ReleaseLock } => PlanReleaseAsync(target),
        { Name: SystemActions.Replay } => PlanReplayAsync(target, request),
        { Name: SystemActions.Publish } => PlanPublishAsync(target, request),
        { Name: SystemActions.Failover } => failover.PlanAsync(target),
        _ => throw Plan.Unplanned(action.Name),
    };

    private async Task<Plan> PlanReplayAsync(string key, SystemActionRequest request)
    {
        var admit = await guard.RequireAppendableAsync(request.To!, source: key);
        var others = await jobQueues.DescribeOtherListsAsync(key);
        try
        {
            var plan = await queues.PlanReplayAsync(key, request, admit);
            return plan with { Consequences = [.. plan.Consequences, .. others] };
        }
        catch (RefusedRequestException refusal) when (others is not [] && refusal.Problem.Kind == Plan.Refused)
        {
            throw Plan.Refuse(string.Join(' ', [refusal.Message, .. others]));
        }
    }

    private async Task<Plan> PlanPublishAsync(string key, SystemActionRequest request)
    {
        var admit = await guard.RequireAppendableAsync(key);
        var given = Encoding.UTF8.GetBytes(request.Value!);
        var admitted = admit(given);
        if (admitted == given)
        {
            return await queues.PlanPublishAsync(key, request);
        }

        var plan = await queues.PlanPublishAsync(key, request with { Value = Encoding.UTF8.GetString(admitted) });
        return plan with { Consequences = [RedisReplay.Readdressed, .. plan.Consequences] };
    }

    private async Task<Plan> PlanJobsAsync(string action, string queue, SystemActionRequest request)
    {
        await jobQueues.OpenAsync(queue);
        return await jobs.PlanAsync(action, queue, request);
    }

    /// <summary>A library handles a released lock like one that has expired.</summary>
    private async Task<Plan> PlanReleaseAsync(string key)
    {
        var library = await guard.RequireUnownedOrLockAsync(key);
        var plan = await release.PlanAsync(key);
        return library is null ? plan
            : plan with { Consequences = [$"{library} treats this lock as expired. If its holder is still running, a job can run twice."] };
    }
}
