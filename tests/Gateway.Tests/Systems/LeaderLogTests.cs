using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Evaluation;

namespace Quorate.Gateway.Tests.Systems;

public sealed class LeaderLogTests
{
    private readonly LeaderLog _log = new();
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    [Fact]
    public void FailedPoll_IsUnknownTime_AndNoChange()
    {
        Poll([Partition("t:0", "a")]);

        var row = Poll([Partition("t:0", "a")], wasInterrupted: true)[0];

        Assert.Equal(["ok", "unknown", "ok"], row.Timeline!.Select(period => period.State));
        Assert.Null(row.LastChange);
    }

    [Fact]
    public void Timeline_IsBounded_AndEndsWithItsTopic()
    {
        var rows = Enumerable.Range(0, 30).SelectMany(i => Poll([Partition("t:0", $"b{i}")])).ToList();
        Assert.Equal(LeaderPeriod.MaxKept, rows[^1].Timeline!.Count);

        Poll([]);
        Assert.True(Poll([Partition("t:0", "a")]) is [{ Timeline: [_], LastChange: null }]);
    }

    [Fact]
    public void PromotedReplica_ContinuesTheTimelineOfItsGroup()
    {
        var replica = new SystemMember("b", "replica", SystemStates.Ok, "b", Group: "a");
        Poll([replica, SystemLeader.Of("a", "replication", "a", ["a", "b"], 2)]);

        var row = Poll([SystemLeader.Of("b", "replication", "b", ["a", "b"], 2)])[0];

        Assert.Equal(new(_now, "a", null, 1), row.LastChange);
    }

    [Fact]
    public void Topic_SumsItsPartitions_AndListsThemWhenExpanded()
    {
        var names = Enumerable.Range(0, 2000).Select(i => $"t:{i}").ToList();
        Poll(names.Select((name, i) => Partition(name, i < 4 ? "a" : "b")));
        var down = new SystemMember("a", "broker", SystemStates.Unreachable, "");
        var rows = Poll([down, Partition("t-2:0", "b"), .. names.Select(name => Partition(name, name == "t:3" ? null : "b"))]);

        var topic = (SystemLeader)TopicLeaders.Group(rows, null)[0];

        Assert.Equal((SystemStates.Leaderless, new TopicLeadership(2000, 1, 1, 2000)), (topic.State, topic.Topic));
        Assert.Equal(new(_now, "a", SystemStates.Unreachable, 4), topic.LastChange);
        Assert.Equal([0, 1], topic.Timeline!.Select(period => period.Leaderless));
        Assert.Equal(["t", .. names, "t-2"], TopicLeaders.Group(rows, topic.Id).Select(row => row.Name));
    }

    private static SystemLeader Partition(string name, string? leader) =>
        SystemLeader.Of(name, "partition", leader, ["b"], 1);

    private List<SystemLeader> Poll(IEnumerable<SystemRow> rows, bool wasInterrupted = false)
    {
        _now = _now.AddSeconds(5);
        var reading = new Reading(_now);
        reading.Rows.AddRange(rows);
        _log.AddTo(reading, wasInterrupted);
        return [.. reading.Rows.OfType<SystemLeader>()];
    }
}
