using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>Routes each action to its planner.</summary>
internal sealed class RedisActions(RedisLockRelease release, RedisQueueActions queues, RedisFailover failover) : ISystemActions
{
    public static readonly string[] Supported = [SystemActions.ReleaseLock, SystemActions.Replay, SystemActions.Publish, SystemActions.Failover];

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints) => action switch
    {
        SystemActions.ReleaseLock => release.PlanAsync(target),
        SystemActions.Replay => queues.PlanReplayAsync(target, request.To!, request.Count ?? Plan.DefaultCount),
        SystemActions.Publish => queues.PlanPublishAsync(target, request),
        _ => failover.PlanAsync(target),
    };
}
