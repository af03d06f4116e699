using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment;
using Quorate.Gateway.Backends.Systems.Assessment.Queues;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Systems;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>A condition that a test has injected, with what the gateway must record about it.</summary>
internal sealed record Fault(string Rule, string? Subject, DateTimeOffset From)
{
    public DateTimeOffset? To { get; set; }

    public int? Value { get; set; }

    public int? Peak { get; set; }

    public long? Lost { get; set; }

    public string? Cause { get; set; }

    /// <summary>The cause in every other second.</summary>
    public string? OtherCause { get; set; }

    /// <summary>The faults that form one incident, including this one. They share the list.</summary>
    public List<Fault> Incident { get; set; } = [];

    /// <summary>Whether it has fired without a silence.</summary>
    public bool IsNotified { get; set; }

    /// <summary>Whether it fires before the outage that it joins, and so before that incident's silence can cover it.</summary>
    public bool IsEarly { get; set; }

    public bool IsCritical => Rule is ProblemKinds.NoQuorum or ProblemKinds.SystemAway;
}

/// <summary>Presents injected faults to the real rules as facts.</summary>
internal sealed class StagedFaults
{
    /// <summary>A system that has no other fault than rejected writes.</summary>
    public const string Store = "store";

    public static readonly string[] Nodes = ["n1", "n2", "n3"];
    public static readonly string[] Queues = ["mail", "print"];
    public static readonly string[] Systems = ["cache", "bus"];

    public List<Fault> All { get; } = [];

    /// <summary>Whether the gateway has no facts, as after its start.</summary>
    public bool AreUnknown { get; set; }

    public IEnumerable<Fault> Active => All.Where(fault => fault.To is null);

    public IEnumerable<IRuleArea> Areas => new Func<DateTimeOffset, AreaFacts>[] { ClusterAt, QueuesAt, SystemsAt, JobsAt }
        .Select(read => new FakeArea(now => AreUnknown ? null : read(now)));

    public static IEnumerable<IRuleArea> AreasOf(params Func<DateTimeOffset, AreaFacts>[] reads) =>
        reads.Select(read => new FakeArea(read));

    public static Topology TopologyOf(DateTimeOffset now, Func<string, (string Condition, bool MayBeRestarting)> stateOf)
    {
        var nodes = Nodes.Select(id => new NodeView(
            id, $"{id}:1", "local", NodeRoles.Follower, Voter: true, stateOf(id).Condition, 1, 1, 1, 1, 1, 0, 0, 1, 1, 1)
        {
            MayBeRestarting = stateOf(id).MayBeRestarting,
        }).ToList();
        var healthy = nodes.Count(node => node.Condition == NodeConditions.Healthy);
        return new(
            now, new EnvironmentBadge("test", "gray"), "n1", 1, now, HasQuorum: healthy > 1, Voters: 3, healthy,
            FaultTolerance: healthy - 2, nodes, [], [], [], FaultInjectionEnabled: false);
    }

    public Fault? Find(string rule, string? subject) =>
        Active.FirstOrDefault(fault => fault.Rule == rule && fault.Subject == subject);

    private static string? CauseOf(Fault fault, DateTimeOffset now) =>
        now.Second % 2 == 0 ? fault.Cause : fault.OtherCause ?? fault.Cause;

    /// <summary>A group without a backlog has a consumer.</summary>
    private static ReaderAssessment GroupOf(Fault fault)
    {
        PartitionObservation[] parts = [new(0, 0, fault.Value!.Value) { Lost = fault.Lost }];
        var state = fault.Value == 0 ? SystemStates.Ok : SystemStates.Stopped;
        var members = fault.Value == 0 ? 1 : 0;
        var group = Polls.Assumed(state, new(fault.Subject!.Split('/')[1], "group", "orders", "records", members, parts));
        return group with { Stillest = new(parts[0], fault.From) };
    }

    private static QueueAssessment QueueOf(Fault fault, DateTimeOffset now)
    {
        var jobs = new JobQueueView(
            JobLibraries.BullMq, "mail", Ready: 0, Delayed: 0, Active: 0, fault.Value, IsPaused: false, Workers: 1);
        var queue = new QueueObservation(new(fault.Subject!.Split('/')[1], "queue", SystemStates.Ok, 0, null) { Jobs = jobs });
        var steady = new RowTrend(0, null, null, null);
        return new(queue, steady, new(queue, now, now) { Trend = steady });
    }

    private IEnumerable<Fault> In(string system, string rule) =>
        Active.Where(fault => fault.Rule == rule && fault.Subject!.StartsWith($"{system}/", StringComparison.Ordinal));

    private ClusterFacts ClusterAt(DateTimeOffset now) =>
        new(AsInjected(TopologyOf(now, id => (Find(ProblemKinds.NodeAway, id) is null ? NodeConditions.Healthy : NodeConditions.Down, false))));

    private static Topology AsInjected(Topology topology) =>
        topology with { Nodes = [.. topology.Nodes.Select(node => node with { IsStopped = node.IsSilent })] };

    private QueueRules.Facts QueuesAt(DateTimeOffset now) => new(
    [
        .. from name in Queues
           let unattended = Find(ProblemKinds.QueueUnattended, name)
           let dead = Find(ProblemKinds.DeadLetters, name)
           select new QueueFacts(
               name, unattended?.Value ?? 0, dead?.Value ?? 0, unattended?.From, LastTakenAt: null) { Trend = new(0, null, null, null) },
    ]);

    private SystemFacts SystemsAt(DateTimeOffset now) =>
        new([.. Systems.Append(Store).Select(system => PictureOf(system, now))]);

    private SystemPicture PictureOf(string system, DateTimeOffset now)
    {
        var reading = new Reading(now);
        reading.Rows.AddRange(In(system, ProblemKinds.SystemDegraded).Select(fault =>
            new SystemMember("primary", "primary", SystemStates.Ok, $"{system}:6379")
            {
                Cause = CauseOf(fault, now),
                RejectsWrites = CauseOf(fault, now),
            }));
        var picture = Polls.Unread(system, "redis").After(reading, SystemAssessment.None with
        {
            Readers = [.. In(system, ProblemKinds.ReaderStuck).Select(GroupOf)],
            Queues = [.. In(system, ProblemKinds.JobsFailed).Select(fault => QueueOf(fault, now))],
        });

        // Each rule gets only its own fault.
        var view = picture.View with { Troubled = new Dictionary<string, int>() };
        if (Find(ProblemKinds.SystemAway, system) is not null)
        {
            view = view with { Freshness = SystemFreshness.Down, Gaps = [new("PING", "Refused.")] };
        }

        return picture with { View = view, FirstReadAt = null };
    }

    private JobRules.Facts JobsAt(DateTimeOffset now) => new(SystemsAt(now));

    private sealed class FakeArea(Func<DateTimeOffset, AreaFacts?> read) : IRuleArea
    {
        public AreaFacts? Read(DateTimeOffset now) => read(now);
    }
}
