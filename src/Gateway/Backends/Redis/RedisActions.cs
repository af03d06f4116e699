using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>Routes each action to its planner. A raw action must not touch the keys of a job library.</summary>
internal sealed class RedisActions(
    RedisLockRelease release, RedisQueueActions queues, RedisFailover failover, JobActions jobs, JobKeyGuard guard) : ISystemActions
{
    public static readonly string[] Supported =
    [
        SystemActions.ReleaseLock, SystemActions.Replay, SystemActions.Publish, SystemActions.Failover,
        .. JobRequests.Actions,
    ];

    public Task<Plan> PlanAsync(string action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints) => action switch
    {
        SystemActions.ReleaseLock => PlanReleaseAsync(target),
        SystemActions.Replay => GuardAsync([target, request.To!], () => queues.PlanReplayAsync(target, request.To!, request.Count ?? Plan.DefaultCount)),
        SystemActions.Publish => GuardAsync([target], () => queues.PlanPublishAsync(target, request)),
        _ when JobRequests.Actions.Contains(action) => jobs.PlanAsync(action, target, request),
        _ => failover.PlanAsync(target),
    };

    private async Task<Plan> GuardAsync(string[] keys, Func<Task<Plan>> plan)
    {
        foreach (var key in keys)
        {
            await guard.RequireUnownedAsync(key);
        }

        return await plan();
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
