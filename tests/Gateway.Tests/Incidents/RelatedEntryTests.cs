using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Upgrades;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>Which timeline entries concern an incident's objects, and which of them are the same thing.</summary>
public sealed class RelatedEntryTests
{
    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(ProblemKinds.DeadLetters, "a/b", "queues/a%2Fb/redrive", true)]
    [InlineData(ProblemKinds.DeadLetters, "a", "queues/a%2Fb/redrive", false)]
    [InlineData(ProblemKinds.DeadLetters, "a", "locks/a", false)]
    [InlineData(ProblemKinds.DeadLetters, "a", "alerts/rules/dead_letters", true)]
    [InlineData(ProblemKinds.DeadLetters, "a/b", "alerts/rules/dead_letters/overrides/prefix/a%2F", true)]
    [InlineData(ProblemKinds.DeadLetters, "a/b", "alerts/rules/dead_letters/overrides/object/a", false)]
    [InlineData(ProblemKinds.DeadLetters, "a", "access/accounts/a", false)]
    [InlineData(ProblemKinds.JobsFailed, "shop/bull:mail", "systems/shop/actions/retry-jobs/bull%3Amail", true)]
    [InlineData(ProblemKinds.JobsFailed, "shop/bull:mail", "systems/shop/actions/retry-jobs/bull%3Asms", false)]
    [InlineData(ProblemKinds.JobsFailed, "shop/bull:mail", "systems/other/actions/retry-jobs/bull%3Amail", false)]
    [InlineData(ProblemKinds.JobsFailed, "shop/bull:mail", "systems/shop", false)]
    [InlineData(ProblemKinds.JobsFailed, "shop/bull:mail", "systems/shop/actions/retry-jobs/bull%3Amail2", false)]
    [InlineData(ProblemKinds.SystemAway, "shop", "systems/shop", true)]
    [InlineData(ProblemKinds.SystemAway, "shop", "systems/shop2", false)]
    [InlineData(ProblemKinds.GatewayPartitioned, "shop/gateway-1", "systems/shop", true)]
    [InlineData(ProblemKinds.SystemDegraded, "cache", "systems/cache/actions/delete-key/big", false)]
    [InlineData(ProblemKinds.SystemDegraded, "cache", "systems/cache/actions/failover/main", true)]
    [InlineData(ProblemKinds.SystemDegraded, "cache/writes", "systems/cache/actions/ack-entries/orders", false)]
    [InlineData(ProblemKinds.ReaderStuck, "bus/billing/orders", "systems/bus/actions/delete-group/orders", false)]
    [InlineData(ProblemKinds.ReaderStuck, "bus/billing/orders", "systems/bus/actions/set-retention/billing", false)]
    [InlineData(ProblemKinds.ReaderStuck, "bus/billing/orders", "systems/bus/actions/set-retention/orders", true)]
    [InlineData(ProblemKinds.NoSpareVoter, null, "cluster/backup/confirmations", false)]
    [InlineData(ProblemKinds.ReaderStuck, "bus/billing/orders", "systems/bus/actions/reset-offsets/billing", true)]
    [InlineData(ProblemKinds.ReaderStuck, "shop/senders/mail%2Fout", "systems/shop/actions/ack-entries/mail%2Fout", true)]
    [InlineData(ProblemKinds.SystemDegraded, "cache/writes", "systems/cache/actions/delete-key/big", true)]
    [InlineData(ProblemKinds.NodeAway, "n2", "lab/nodes/n2/start", true)]
    [InlineData(ProblemKinds.NodeAway, "n2", "lab/nodes/n1/start", false)]
    [InlineData(ProblemKinds.NoQuorum, null, "lab/nodes/n1/start", true)]
    [InlineData(ProblemKinds.RegionAway, "us", "lab/links/eu/us/cut", true)]
    [InlineData(ProblemKinds.RunsFailed, "billing", "workflows/billing/runs/r1/resume", true)]
    [InlineData(ProblemKinds.GlassBroken, "ann", "access/accounts/bob", true)]
    [InlineData(ProblemKinds.Custom, "deep quorate_queue_messages{queue=\"a\"}", "queues/a/purge", true)]
    [InlineData(ProblemKinds.Custom, "keys quorate_keys", "alerts/channels/ops", false)]
    public void Action_IsRelated_OnlyIfItNamesAnAffectedObject(string kind, string? subject, string resource, bool isRelated) =>
        Assert.Equal(isRelated, Affected(kind, subject).AreConcernedBy(Action("change", resource)));

    [Theory]
    [InlineData("ack-entries/mail%2Fout", "streams/mail%2Fout/groups/senders/pending?count=2", true)]
    [InlineData("ack-entries/mail%2Fout", "streams/mail%2Fout/groups/senders2/pending?count=2", false)]
    [InlineData("reset-offsets/senders", "topics/mail%2Fout?to=latest", true)]
    [InlineData("reset-offsets/senders", "topics/mail?to=latest", false)]
    public void ActionOnAGroup_IsRelated_OnlyIfItNamesTheGroupAndItsSource(string action, string part, bool isRelated)
    {
        var audited = new AuditEntry(
            1, Noon, "ann", "", AccessLevels.Manage, "actOnSystem", $"systems/shop/actions/{action}",
            [$"systems/shop/{part}"], "done", 0, null, null, "", null);
        var affected = Affected(ProblemKinds.ReaderStuck, "shop/senders/mail%2Fout");

        Assert.Equal(isRelated, affected.AreConcernedBy(IncidentEntries.Of(audited, "eu")!));
    }

    [Fact]
    public void Preview_AndTheSameNameInAnotherRegion_AreNotRelated()
    {
        var preview = Action("previewSystemAction", "systems/shop/previews/retry-jobs/mail");

        Assert.False(Affected(ProblemKinds.JobsFailed, "shop/mail").AreConcernedBy(preview));
        Assert.False(
            Affected(ProblemKinds.DeadLetters, "mail").AreConcernedBy(Action("redriveQueue", "queues/mail/redrive", "us")));
    }

    [Fact]
    public void StoppedNode_IsOneEntry_InTheNodesRegion_WithItsActor()
    {
        var stopped = Event("system.node.stopped", "n2", "us", -1);

        var entry = Assert.Single(EntryMerging.Merge([Action("stopNode", "lab/nodes/n2/stop"), stopped]));

        Assert.Equal(("us", "ann", IncidentEntryKinds.Action), (entry.Event.Region, entry.Actor, entry.Kind));
        Assert.False(Affected(ProblemKinds.NodeAway, "n2").AreConcernedBy(entry));
    }

    [Fact]
    public void Conflict_ThatEachRegionFinds_IsListedOnceForEachOccurrence()
    {
        (string Region, int Second)[] found = [("eu", 0), ("us", 1), ("us", 4), ("eu", 5)];

        Assert.Equal(
            2, EntryMerging.Merge(found.Select(each => Event("system.conflict.found", "cart", each.Region, each.Second))).Count);
    }

    [Theory]
    [InlineData("kv/a: no_quorum (approved)", "done", null)]
    [InlineData("kv/a", ErrorCodes.NoQuorum, "x) kv/a: done (y")]
    public void Action_ThatAnEarlierReleaseStored_GetsItsFields(string resource, string result, string? reason)
    {
        var action = new AuditedAction("putKey", resource, result, reason);
        var stored = action.ToEvent(Noon, "ann") with { Code = null, Arguments = null };

        Assert.Equal(action, AuditedAction.Of(StoredActions.WithArguments(stored)));
    }

    private static AffectedObjects Affected(string kind, string? subject) => new(
        [new("a1", kind, AlertStates.Firing, new HealthProblem(
            kind, ProblemSeverities.Warning, subject, Noon, 1, null, "", "") { Region = "eu" }.Completed(), null)]);

    private static IncidentEntry Action(string operation, string resource, string region = "eu") =>
        IncidentEntries.OfAction(Noon, region, "ann", operation, resource, "done", null);

    private static IncidentEntry Event(string topic, string subject, string region, int second) =>
        IncidentEntries.Of(
            new EventView(0, Noon.AddSeconds(second), topic, ProblemSeverities.Info, subject, "It happened."), region);
}
