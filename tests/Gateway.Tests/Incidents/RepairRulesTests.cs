using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Incidents;
using static Quorate.Contracts.ProblemKinds;
using static Quorate.Contracts.SystemActions;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>An action is a repair only if it changes a problem's object and addresses its cause.</summary>
public sealed class RepairRulesTests
{
    private const string Depth = """deep quorate_system_depth{source="orders",system="shop"}""";

    [Theory]
    [InlineData(SystemDegraded, "shop", null, DeleteKey, false)]
    [InlineData(SystemDegraded, "shop", null, DeleteJobs, false)]
    [InlineData(SystemDegraded, "shop", null, Failover, true)]
    [InlineData(SystemDegraded, "shop/writes", SystemCauses.TooFewReplicas, EditKey, false)]
    [InlineData(SystemDegraded, "shop/writes", SystemCauses.OutOfMemory, DeleteKey, true)]
    [InlineData(SystemDegraded, "shop/writes", SystemCauses.OutOfMemory, CreateKey, false)]
    [InlineData(SystemDegraded, "shop/evictions", SystemCauses.Evictions, DeleteJobs, true)]
    [InlineData(SystemDegraded, "shop2/writes", SystemCauses.OutOfMemory, DeleteKey, false)]
    [InlineData(SystemAway, "shop", null, DeleteKey, false)]
    [InlineData(Custom, """big quorate_system_server_memory_bytes{system="shop"}""", null, DeleteKey, true)]
    [InlineData(Custom, """many quorate_system_server_clients{system="shop"}""", null, DeleteKey, false)]
    public void ActionOnASystem(string kind, string subject, string? cause, string action, bool repairs) =>
        Assert.Equal(repairs,
            RepairRules.Repairs(Applied(action, "any"), Problem(kind, subject) with { Cause = cause }));

    [Theory]
    [InlineData(JobsFailed, RetryJobs, JobStates.Failed, true)]
    [InlineData(JobsFailed, EditJob, null, true)]
    [InlineData(JobsFailed, DeleteJobs, JobStates.Failed, true)]
    [InlineData(JobsFailed, DeleteJobs, JobStates.Completed, false)]
    [InlineData(JobsFailed, PauseQueue, null, false)]
    [InlineData(JobsFailed, AddJob, null, false)]
    [InlineData(JobsUnattended, RetryJobs, JobStates.Failed, false)]
    [InlineData(JobsUnattended, ResumeQueue, null, false)]
    [InlineData(JobsUnattended, DeleteJobs, JobStates.Ready, true)]
    [InlineData(JobsBehind, DeleteJobs, JobStates.Failed, false)]
    [InlineData(JobsGrowing, RunJobs, JobStates.Delayed, false)]
    [InlineData(JobsPaused, ResumeQueue, null, true)]
    public void ActionOnJobs(string kind, string action, string? state, bool repairs)
    {
        var applied = Applied(action, "bull:mail") with { JobState = state };

        Assert.Equal(repairs, RepairRules.Repairs(applied, Problem(kind, "shop/bull:mail")));
        Assert.False(RepairRules.Repairs(applied, Problem(kind, "shop/bull:mail2")));
    }

    [Theory]
    [InlineData(ReaderStuck, "shop/billing/orders", ResetOffsets, "billing", "orders", true)]
    [InlineData(ReaderStuck, "shop/billing/orders", ResetOffsets, "billing", "orders2", false)]
    [InlineData(ReaderStuck, "shop/billing/orders", AckEntries, "orders", "billing", true)]
    [InlineData(ReaderStuck, "shop/billing/orders", AckEntries, "orders", "bill", false)]
    [InlineData(ReaderStuck, "shop/billing/orders", Publish, "orders", null, false)]
    [InlineData(Custom, Depth, Replay, "orders", null, true)]
    [InlineData(Custom, Depth, Publish, "orders", null, false)]
    [InlineData(Custom, Depth, DeleteGroup, "orders", null, false)]
    public void ActionOnAStream(string kind, string subject, string action, string target, string? other, bool repairs)
    {
        var applied = Applied(action, target) with { Group = other, Topic = other };

        Assert.Equal(repairs, RepairRules.Repairs(applied, Problem(kind, subject)));
    }

    [Theory]
    [InlineData(DeadLetters, "redriveQueue", null, true)]
    [InlineData(QueueUnattended, "redriveQueue", null, false)]
    [InlineData(QueueFull, "redriveQueue", null, false)]
    [InlineData(QueueBehind, "requeueMessages", null, false)]
    [InlineData(DeadLetters, "purgeQueue", MessageStates.Dead, true)]
    [InlineData(DeadLetters, "purgeQueue", MessageStates.Ready, false)]
    [InlineData(QueueUnattended, "purgeQueue", MessageStates.Dead, false)]
    [InlineData(QueueUnattended, "purgeQueue", MessageStates.Ready, true)]
    [InlineData(QueueFull, "putQueue", null, true)]
    [InlineData(DeadLetters, "putQueue", null, false)]
    [InlineData(NodeAway, "startNode", null, true)]
    [InlineData(NoSpareVoter, "transferLeadership", null, false)]
    [InlineData(ConflictsOpen, "undoConflict", null, false)]
    [InlineData(RegionAway, "decideBrake", null, false)]
    [InlineData(DeletionsHeld, "healLink", null, false)]
    public void RequestToTheCluster(string kind, string operation, string? purged, bool repairs)
    {
        var entry = IncidentEntries.OfAction(default, "eu", "ann", operation, "queues/mail", "done", null);
        var arguments = CodedMessage.Of("queue.purged", ("state", purged)).Arguments;
        entry = entry with { Event = entry.Event with { Arguments = arguments } };

        Assert.Equal(repairs, RepairRules.Repairs(entry, Problem(kind, "mail")));
    }

    private static HealthProblem Problem(string kind, string subject) =>
        IncidentModelTests.Alert("a1", kind, subject).Problem;

    private static AppliedAction Applied(string action, string target) =>
        new(default, "ann", null, "shop", ActionInfo.Of(action), target, null, null);
}
