using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;

namespace Quorate.Dashboard.Tests.Model;

/// <summary>A headline names the object and the fact.</summary>
public class FactWordsTests
{
    private static readonly Text English = new();

    private static readonly SystemLag Billing =
        new("billing", "group", SystemStates.Pending, "payments", "records", 1, [new(0, 0, 9)])
        {
            System = "events",
            BehindSeconds = 420,
            Problems = [ProblemKinds.ReaderBehind],
        };

    public static TheoryData<string, int> Sentences => new()
    {
        { "n3 in eu is partitioned", 0 },
        { "billing is 7\u202fmin behind", 1 },
        { "The Raft log is under-replicated", 2 },
        { "The Raft log of config has no leader", 3 },
        { "scheduler has no leader", 4 },
        { "report is stuck: r1 holds it, with 3 waiting", 5 },
        { "mails has no consumer", 6 },
        { "The link from eu to us is disconnected", 7 },
        { "billing: state unknown", 8 },
        { "mymaster: two primaries", 9 },
    };

    private static SystemRow[] Rows =>
    [
        Node("n3", NodeConditions.Partitioned) with { Region = "eu" },
        Billing,
        SystemLeader.Of("log", "raft", "n1", ["n1"], 3) with { System = SystemView.Own },
        SystemLeader.Of("log", "raft", null, [], 3) with { System = "config" },
        SystemLeader.Of("scheduler", SystemElection.RowType, null, [], 0) with { System = SystemView.Own },
        Stuck(3),
        new SystemQueue("mails", "queue", SystemStates.Alerting, 1, null)
        {
            Severity = RowSeverities.Warning,
            Problems = [ProblemKinds.QueueUnattended],
        },
        new SystemLag("us", "region", SystemStates.Disconnected, "eu", "records", 0, []) { System = SystemView.Own },
        Billing with { State = SystemStates.Unknown },
        new SystemConflict("mymaster", "two_primaries", SystemStates.Conflict, ["a", "b"]) { System = "cache" },
    ];

    [Theory]
    [MemberData(nameof(Sentences))]
    public void Row_IsNamedWithItsFact(string sentence, int index)
    {
        Assert.True(FactWords.IsNotable(Rows[index]));
        Assert.Equal(sentence, FactWords.Headline([Rows[index]], 0, English));
    }

    [Fact]
    public void Rows_OfOneState_ShareASentence_AndTheRestIsCounted()
    {
        SystemRow[] rows =
        [
            Node("n1", NodeConditions.Down), Node("n2", NodeConditions.Partitioned), Node("n3", NodeConditions.Down),
            Node("n4", NodeConditions.Behind),
        ];

        Assert.Equal(
            "n1 and n3 are down · n2 is partitioned · 6 more need attention", FactWords.Headline(rows, 9, English));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void AlertingLock_IsStuck_WithOrWithoutWaiters(int waiters) =>
        Assert.Equal("stuck", RowWords.Of(Stuck(waiters), English, default));

    [Fact]
    public void Lock_WhoseAlertIsOnlyPending_IsContended()
    {
        var row = Stuck(1) with { State = SystemStates.Contended, Severity = RowSeverities.Info };

        Assert.Equal("contended", RowWords.Of(row, English, default));
        Assert.False(FactWords.IsNotable(row));
    }

    private static SystemMember Node(string name, string condition) =>
        new(name, "follower", NodeConditions.StateOf(condition), "") { System = SystemView.Own };

    private static SystemLock Stuck(int waiters) => SystemLock.Of("report", "lock", ["r1"], waiters, null) with
    {
        State = SystemStates.Stuck,
        Severity = RowSeverities.Warning,
        Problems = [ProblemKinds.LockAwaited],
    };
}
