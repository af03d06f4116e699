using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Workflows;

namespace Quorate.Gateway.Operations.Alerts;

/// <summary>Finds out whether an override matches any object, including the objects that have no problem.</summary>
internal sealed class OverrideStatus(
    ClusterClient cluster, HealthMonitor health, SystemSet systems, TaskQueueMonitor taskQueues, ChannelStore channels)
{
    /// <summary>Sets the status of some overrides of one rule. Only the objects that the caller may read count.</summary>
    public List<AlertOverrideView> Of(HealthRule rule, List<AlertOverrideView> overrides, Rights rights)
    {
        if (!rule.Enabled || rule.Kind == ProblemKinds.Custom)
        {
            return overrides.ConvertAll(each => each with { Status = AlertOverrideStatuses.Inactive });
        }

        var info = ProblemKindInfo.Of(rule.Kind);
        var answer = health.Latest.Answers.GetValueOrDefault(rule.Name) ?? RuleAnswer.Unknown;
        var attached = new SystemFacts([.. systems.Others]) { IsComplete = systems.HasStored };
        var listed = info.IsAttached ? AttachedOf(info, attached) : NamesOf(info, answer.Facts).Select(ProblemTarget.Named);

        // Some objects, such as failed tasks of the gateway, exist only while they have a problem.
        var found = answer.Facts is null ? [] : rule.Find(answer.Facts.Whole()).Select(each => each.Target);
        var targets = listed.Concat(found).ToList();
        return overrides.ConvertAll(each => each with { Status = StatusOf(each) });

        string StatusOf(AlertOverrideView given)
        {
            var isStored = rights.SeesProblem(rule.Kind, given.Subject) && cluster.Peek(state => IsIn(state, info, given));
            if (isStored || targets.Exists(target => given.Covers(target) && rights.SeesProblem(rule.Kind, target.Subject)))
            {
                return AlertOverrideStatuses.Active;
            }

            var isUnread = info.IsAttached ? IsUnread(attached, given.Subject) : cluster.IsReplaying;
            var isUnknown = isUnread || !rights.SeesProblem(rule.Kind, given.Subject);
            return isUnknown ? AlertOverrideStatuses.Unknown : AlertOverrideStatuses.NoMatch;
        }
    }

    private static bool IsUnread(SystemFacts facts, string subject) => !facts.IsComplete
        || facts.Systems.Any(system => system.View.ReadAt is null && subject.Split('/')[0] == system.View.Name);

    private static IEnumerable<ProblemTarget> AttachedOf(ProblemKindInfo info, SystemFacts facts) => info.About switch
    {
        ObjectKind.JobQueue => facts.Rows<SystemQueue>().Where(row => row.Jobs is not null).Select(ProblemTarget.Of),
        ObjectKind.Reader => facts.Rows<SystemLag>().Select(ProblemTarget.Of),
        ObjectKind.Conflict =>
            facts.Rows<SystemLock>().Concat<SystemRow>(facts.Rows<SystemLeader>()).Concat(facts.Rows<SystemMember>())
                .Select(ProblemTarget.Of),
        _ => from system in facts.Systems
             from aspect in AspectsOf(info)
             select ProblemTarget.OfSystem(system.View.Name, aspect),
    };

    private static string?[] AspectsOf(ProblemKindInfo info) =>
        info.Name == ProblemKinds.SystemDegraded ? [null, ProblemTarget.Writes, ProblemTarget.Evictions] : [null];

    /// <summary>These tables can be large, so they are not listed.</summary>
    private static bool IsIn(ClusterState state, ProblemKindInfo info, AlertOverrideView given)
    {
        // The first name of a range is the prefix itself, if that exists.
        var start = given.Subject;
        var first = info.Area switch
        {
            AccessAreas.Queues => state.Queues.Range(start).FirstOrDefault()?.Name,
            AccessAreas.Elections => state.Elections.Range(start).FirstOrDefault()?.Name,
            AccessAreas.Ledger => state.Ledger.Range(start).FirstOrDefault()?.Name,
            AccessAreas.Locks => state.Locks.Get(start) is { IsIdle: false } ? start : state.Locks.FirstRecent(start),
            _ when info.Name == ProblemKinds.RunsFailed => state.Workflows.Range(start).FirstOrDefault()?.Name,
            _ when info.Name == ProblemKinds.DocumentsBlocked => state.Documents.Range(start).FirstOrDefault()?.Name,
            _ => null,
        };
        return given.Covers(ProblemTarget.Named(first));
    }

    private IEnumerable<string> NamesOf(ProblemKindInfo info, AreaFacts? facts) => (facts, info.Name) switch
    {
        (_, ProblemKinds.TasksUnattended) => cluster.Peek(state => taskQueues.Range(state)).Select(queue => queue.Name),
        (_, ProblemKinds.ChannelFailing) => channels.Refresh().All.Select(channel => channel.View.Name),
        (ClusterFacts own, _) => own.Topology.Nodes.Select(node => node.Id),
        (ConsortiumFacts own, _) when info.About == ObjectKind.Link => own.Links.Select(link => link.Name),
        (ConsortiumFacts own, _) => own.Members.Select(member => member.Name),
        (ReplicationRules.Facts own, _) when info.About == ObjectKind.Replica => own.Replicas.Select(each => each.Id),
        (ReplicationRules.Facts own, _) when info.About == ObjectKind.Region => own.View.Regions.Select(each => each.Id),
        (ReplicationRules.Facts own, _) => own.Chunks.Select(each => each.Node),
        (GatewayFacts { Redis.Address: { } address }, ProblemKinds.RedisAway) => [address],
        (GatewayFacts own, ProblemKinds.GatewayMissing or ProblemKinds.GatewayStalled) =>
            own.Topology.Gateways?.Select(gateway => gateway.Id) ?? [],
        _ => [],
    };
}
