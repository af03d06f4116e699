using Quorate.Gateway.Backends.Adapters.Observed;
using static Quorate.Gateway.Tests.Health.JudgedSystem;

namespace Quorate.Gateway.Tests.Health;

/// <summary>A partition with unread records that has not advanced for the delay of reader_stuck is stuck.</summary>
public sealed class StuckReaderTests
{
    [Theory]
    [InlineData(5, 1, SystemStates.Stalled)]
    [InlineData(30, 1, SystemStates.Stalled)]
    [InlineData(30, 0, SystemStates.Stopped)]
    [InlineData(30, null, SystemStates.Stopped)]
    public void Group_IsStuckAfterFiveMinutes_AndShowsTheFactsBefore(int poll, int? members, string state)
    {
        var system = new JudgedSystem().Play(0, 870, poll, Observe);
        var row = system.Row<SystemLag>();
        Assert.Empty(system.Fired);
        Assert.Equal((SystemStates.Behind, members), (row.State, row.Members));
        Assert.Equal((Start.AddSeconds(600), Start.AddSeconds(600)), (row.AdvancedAt, row.StillSince));

        system.Play(900, 2000, poll, Observe);

        var (second, problem) = Assert.Single(system.Fired);
        Assert.Equal((900, ProblemKinds.ReaderStuck, state), (second, problem.Kind, system.Row<SystemLag>().State));

        object[] Observe(int second) => [Group(members, Part(0, Math.Min(second, 600), second + 1))];
    }

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    public void Outage_ThatReturnsSoon_IsNotifiedEachTime(int poll)
    {
        (int From, int Until)[] hangs = [(300, 1140), (1170, 1590), (1710, 9999)];

        var system = new JudgedSystem().Play(0, 3000, poll, second =>
            [Group(1, Part(0, hangs.Where(each => second > each.From && second < each.Until)
                .Select(each => each.From).DefaultIfEmpty(second).First(), second + 1))]);

        Assert.Equal([600, 1470, 2010], system.Fired.Select(each => each.Second));
        Assert.All(system.Fired, each => Assert.Null(each.Problem.Evidence.Lag!.RegularPauseSeconds));
    }

    /// <summary>Each minute, the sink commits the completed files of 60 records.</summary>
    [Theory]
    [InlineData(5, null)]
    [InlineData(30, null)]
    [InlineData(5, 0)]
    [InlineData(30, 0)]
    [InlineData(30, 2)]
    public void Sink_ThatFlushesBySize_IsStuckOnlyIfAPartitionIs(int poll, int? stuck)
    {
        double[] rates = [5, 1, 0.25];

        var system = new JudgedSystem().Play(0, 3600, poll, second =>
            [Group(1, [.. rates.Select((rate, index) => Flushed(index, rate, second))])]);

        Assert.Equal(stuck is null ? 0 : 1, system.Fired.Count);
        Assert.All(system.Fired, each => Assert.InRange(each.Second, 1200 + 300, 1200 + 360));

        PartitionObservation Flushed(int index, double rate, int second)
        {
            var committedAt = (index == stuck ? Math.Min(second, 1200) : second) / 60 * 60;
            return Part(index, (long)(rate * committedAt) / 60 * 60, (long)(rate * second));
        }
    }

    [Fact]
    public void RegularPauses_AreOnlyProposed()
    {
        var system = new JudgedSystem().Play(0, 3000, 30, EveryTenMinutes);

        Assert.Equal([null, null, null, 600, 600], system.Fired.Select(each => each.Problem.Evidence.Lag!.RegularPauseSeconds));
        Assert.EndsWith("Its last pauses were regular, and lasted about 10 minutes.", system.Fired[^1].Problem.Message);
    }

    [Fact]
    public void RaisedDelay_CoversThePausesForBothRules_UntilOneIsMissed()
    {
        var system = new JudgedSystem(Override() with { ForMs = 900_000 }).Play(100, 3590, 30, EveryTenMinutes);
        Assert.Empty(system.Fired);
        Assert.Equal(SystemStates.Ok, system.Row<SystemLag>().State);

        system.Play(3610, 5000, 30, second => [Group(1, Part(0, 3600, second + 1))]);

        Assert.Equal([(4510, ProblemKinds.ReaderStuck)], system.Fired.Select(each => (each.Second, each.Problem.Kind)));
    }

    [Fact]
    public void RaisedDelay_HidesNoConsumerThatIsTooSlow()
    {
        var system = new JudgedSystem(Override() with { ForMs = 86_400_000 });

        system.Play(0, 1800, 30, second => [Group(1, Part(0, second / 2, second + 1))]);

        Assert.Equal(ProblemKinds.ReaderBehind, Assert.Single(system.Fired).Problem.Kind);
    }

    [Fact]
    public void LoweredDelay_FiresSooner()
    {
        var system = new JudgedSystem(Override() with { ForMs = 60_000 });

        system.Play(0, 600, 5, second => [Group(1, Part(0, Math.Min(second, 100), second + 1))]);

        Assert.Equal(160, Assert.Single(system.Fired).Second);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, 1000.0)]
    public void Row_IsNotStalled_UnlessTheRuleSaysSo(bool isEnabled, double? threshold)
    {
        var system = new JudgedSystem(Override() with { Enabled = isEnabled, Threshold = threshold });

        system.Play(0, 900, 30, _ => [Group(1, Part(0, 5, 9))]);

        Assert.Empty(system.Fired);
        Assert.Equal(SystemStates.Behind, system.Row<SystemLag>().State);
    }

    [Fact]
    public void Group_ThatNeverCommits_IsStuckToo()
    {
        var part = Part(0, 0, 7000) with { Cursor = PartitionObservation.NoCommit, Caveat = SystemCaveats.NoCommit };

        var (second, problem) = Assert.Single(new JudgedSystem().Play(0, 900, 30, _ => [Group(1, part)]).Fired);

        Assert.Equal((300, SystemCauses.NeverCommitted), (second, problem.Cause));
        Assert.Equal("'billing' in s has never committed an offset in 'orders', and is up to 7,000 records behind.", problem.Message);
    }

    [Fact]
    public void OpenTransaction_IsBlamedOnItsProducer()
    {
        var system = new JudgedSystem().Play(0, 900, 30, _ => [Group(1, Part(3, 17, 90) with { OpenTransactionAt = 17 })]);

        var problem = Assert.Single(system.Fired).Problem;
        Assert.Contains("blocked by a producer's open transaction at offset 17 of partition 3", problem.Message);
        Assert.StartsWith("Find the producer", problem.Advice);
    }

    [Fact]
    public void StoppedGroup_DoesNotBecomeStalled_WhenItsMemberReturns()
    {
        var system = new JudgedSystem().Play(0, 420, 30, second => [Group(second < 400 ? 0 : 1, Part(0, 5, 9))]);

        Assert.Equal(SystemStates.Stopped, Assert.Single(system.Firing).Evidence.Lag!.State);
    }

    [Fact]
    public void LostRecords_DoNotWaitForTheDelay()
    {
        var system = new JudgedSystem(Override() with { ForMs = 86_400_000 });

        system.Play(0, 120, 30, _ => [Group(1, Part(0, 5, 9) with { Lost = 3 })]);

        Assert.Equal((30, SystemCauses.RecordsLost), (Assert.Single(system.Fired).Second, system.Fired[0].Problem.Cause));
    }

    [Theory]
    [InlineData(1260, 0)]
    [InlineData(9999, 1)]
    public void Consumers_HaveTimeToReconnect_AfterAnOutageOfTheirSystem(int resumesAt, int alerts)
    {
        var system = new JudgedSystem().Play(0, 300, 30, Observe);
        system.Tracker.Interrupt();

        system.Play(1200, 1350, 30, Observe);

        Assert.Equal(alerts, system.Fired.Count(each => each.Problem.Kind == ProblemKinds.ReaderStuck));

        object[] Observe(int second) => [Group(1, Part(0, second >= resumesAt ? second : Math.Min(second, 300), second + 1))];
    }

    /// <summary>Each second, one record arrives. The backlog of 9,000 records exists from the start, or arrives later.</summary>
    [Theory]
    [InlineData(11, 0)]
    [InlineData(11, 1000)]
    [InlineData(0.9, 0)]
    [InlineData(2, 1000)]
    public void Sink_ThatCommitsRarely_IsBehindOnlyIfItsBacklogLastsAnHour(double rate, int burstAt)
    {
        foreach (var (interval, poll) in ((int, int)[])[(60, 30), (120, 5), (180, 30), (200, 30), (240, 5), (240, 30), (270, 30)])
        {
            var system = new JudgedSystem().Play(0, 2700, poll, second =>
            {
                var committedAt = second / interval * interval;
                var read = committedAt < burstAt ? committedAt : burstAt + (rate * (committedAt - burstAt));
                var commit = Math.Min((long)read, EndAt(committedAt));
                DateTimeOffset? nextAt = burstAt == 0 && commit < 9000 ? Start.AddSeconds(commit - 9000) : null;
                return [Group(1, Part(0, commit, EndAt(second)) with { NextAt = nextAt })];
            });

            var fired = string.Join(' ', system.Fired.Select(each => each.Problem.Kind).Distinct());
            Assert.Equal((interval, poll, rate > 10 ? "" : ProblemKinds.ReaderBehind), (interval, poll, fired));
        }

        long EndAt(int second) => second + (second >= burstAt ? 9000 : 0);
    }

    [Fact]
    public void Partition_ThatAGroupHasBegunAtItsEnd_IsStuckOnlyOnceItGetsARecord()
    {
        var system = new JudgedSystem().Play(0, 1770, 30, Observe);
        Assert.Empty(system.Fired);
        Assert.Equal(SystemStates.Unknown, system.Row<SystemLag>().State);

        system.Play(1800, 2400, 30, Observe);

        Assert.Contains((2100, ProblemKinds.ReaderStuck), system.Fired.Select(each => (each.Second, each.Problem.Kind)));

        object[] Observe(int second)
        {
            var quiet = Part(1, 0, second < 1800 ? 10 : 11) with { Cursor = PartitionObservation.NoCommit };
            return [Group(1, Part(0, second, second), quiet)];
        }
    }

    private static object[] EveryTenMinutes(int second) => [Group(1, Part(0, second / 600 * 600, second + 1))];

    private static AlertOverrideView Override() => new(ProblemKinds.ReaderStuck, AlertOverrideMatches.OneObject, "s/billing");

    private static PartitionObservation Part(int partition, long commit, long end) =>
        new(partition, commit, end, null, $"{commit}") { Consumer = "a" };

    private static ReaderObservation Group(int? members, params PartitionObservation[] parts) =>
        new("billing", "group", "orders", "records", members, parts);
}
