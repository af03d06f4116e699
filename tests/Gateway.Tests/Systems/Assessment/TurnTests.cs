using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// A generated consumer that behaves like Kafka's Java client. It fetches all of its partitions, and finishes the records
/// of one before it turns to the next. It commits every 5 seconds, but only between two batches.
/// </summary>
public sealed class TurnTests
{
    private const int BurstAt = 300;

    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Theory]
    [InlineData(5, 0, 1, "a")]
    [InlineData(30, 0, 1, "a")]
    [InlineData(5, 8, 1, "a")]
    [InlineData(30, 8, 1, "a")]
    [InlineData(5, 1, 2, "a")]
    [InlineData(30, 1, 3, PartitionObservation.AnyConsumer)]
    public void Backlog_IsNeverAStall_AndHasItsGrace(int poll, double trickle, int topics, string member)
    {
        var assessed = new Consumer { Trickle = trickle, Topics = topics, Member = member }.Play(poll, until: 1500);

        Assert.Empty(SecondsOf(assessed, reader => reader.IsStuck));
        Assert.Contains(assessed, each => each.Reader.State == SystemStates.CatchingUp);
        Assert.Empty(SecondsOf(assessed, reader => reader is { Age.Value: > 300, MayDrain: false }));
    }

    /// <summary>A batch of 500 records takes 75 or 200 seconds, after commits every 5 seconds.</summary>
    [Theory]
    [InlineData(2, 6.7, 1)]
    [InlineData(30, 6.7, 1)]
    [InlineData(5, 2.5, 1)]
    [InlineData(30, 2.5, 1)]
    [InlineData(5, 6.7, 3)]
    [InlineData(30, 6.7, 3)]
    public void Burst_ForASlowConsumer_IsNeverAStall(int poll, double speed, int topics)
    {
        var assessed = new Consumer { Speed = speed, Burst = 600, Trickle = 0.1, Topics = topics }.Play(poll, until: 2400);

        Assert.Empty(SecondsOf(assessed, reader => reader.IsStuck));
        Assert.Empty(SecondsOf(assessed, reader => reader is { Age.Value: > 420, MayDrain: false }));
        Assert.Equal(SystemStates.Ok, assessed[^1].Reader.State);
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(30, 3)]
    [InlineData(5, 6)]
    public void Topics_ThatTakeTurns_KeepTheirGrace_WhileTheirSumDrains(int poll, int topics)
    {
        var assessed = new Consumer { Speed = 20, Burst = 2000, Trickle = 0.4, Topics = topics }.Play(poll, until: 1200);

        Assert.Empty(SecondsOf(assessed, reader => reader is { Age.Value: > 300, MayDrain: false }));
        Assert.DoesNotContain(assessed, each => each is { Second: > BurstAt + 120, Reader.State: SystemStates.Slow });
    }

    [Theory]
    [InlineData(5, 1)]
    [InlineData(30, 3)]
    public void Consumer_ThatIsTooSlow_HasNoGrace(int poll, int topics)
    {
        var assessed = new Consumer { Speed = 20, Burst = 500, Trickle = 5, Topics = topics }.Play(poll, until: 1800);

        Assert.Contains(assessed, each => each.Second < 1500 && each.Reader is { Age.Value: > 420, MayDrain: false });
    }

    [Theory]
    [InlineData(5, 310)]
    [InlineData(30, 340)]
    public void Consumer_ThatHangsInALaterPartition_OfABacklogThatPredatesThePolls_IsStalledInTime(int poll, int within)
    {
        var consumer = new Consumer { Speed = 40, Hangs = second => second >= BurstAt + 500 };

        var assessed = consumer.Play(poll, until: 1200, from: BurstAt);

        Assert.InRange(assessed.Find(each => each.Reader.IsStuck).Second, BurstAt + 780, BurstAt + 500 + within);
        Assert.DoesNotContain(assessed, each => each is { Second: > BurstAt + 150, Reader.State: SystemStates.Ok });
    }

    [Theory]
    [InlineData(5, 20, 2000, 0, 310)]
    [InlineData(30, 20, 2000, 0, 340)]
    [InlineData(5, 40, 2000, BurstAt, 310)]
    [InlineData(30, 6.7, 600, 0, 340)]
    public void Consumer_ThatHangsSoonAfterABacklog_IsStalledInTime(int poll, double speed, int burst, int from, int within)
    {
        var hangsAt = BurstAt + (int)(1.25 * 6 * burst / speed) + 180;
        var consumer = new Consumer { Speed = speed, Burst = burst, Trickle = 0.2, Hangs = second => second >= hangsAt };

        var assessed = consumer.Play(poll, until: hangsAt + 400, from);

        Assert.InRange(assessed.Find(each => each.Reader.IsStuck).Second, hangsAt + 290, hangsAt + within);
    }

    /// <summary>Its batches grow until they take 4.6 minutes.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(10)]
    [InlineData(30)]
    public void Consumer_ThatIsTooSlow_IsNotStalled(int poll)
    {
        var consumer = new Consumer { Speed = 1.8, Burst = 0, Trickle = 0.1, LaterTrickle = 0.67, Topics = 2 };

        Assert.Empty(SecondsOf(consumer.Play(poll, until: 2400), reader => reader.IsStuck));
    }

    /// <summary>The successor repeats the batch of 150 seconds that its predecessor had begun.</summary>
    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    public void ReplacedMember_IsNoStall_UnlessItKeepsCrashing(int poll)
    {
        var replaced = new Consumer { Speed = 3.3, Burst = 400, Trickle = 0.1, IsReplaced = second => second == 520 };
        var crashing = new Consumer { Speed = 3.3, Burst = 400, Trickle = 0.1, IsReplaced = second => second > 500 && second % 60 == 0 };

        Assert.Empty(SecondsOf(replaced.Play(poll, until: 1500), reader => reader.IsStuck));
        Assert.InRange(SecondsOf(crashing.Play(poll, until: 1500), reader => reader.IsStuck)[0], 600, 900);
    }

    [Fact]
    public void Burst_DoesNotEndAStall()
    {
        var assessed = new Consumer { Hangs = second => second >= 200 }.Play(poll: 5, until: 900);

        Assert.All(assessed.Where(each => each.Second >= 505), each => Assert.Equal(SystemStates.Stalled, each.Reader.State));
    }

    [Theory]
    [InlineData(5, 305)]
    [InlineData(30, 330)]
    public void StuckPartition_BesideOthersThatKeepUp_IsStalledInTime_AndStaysSoDuringABacklog(int poll, int within)
    {
        var assessed = new Consumer { StuckFrom = -120 }.Play(poll, until: 1000, from: -300);

        Assert.All(
            assessed.Where(each => each.Second >= within - 120), each => Assert.Equal(SystemStates.Stalled, each.Reader.State));
    }

    [Fact]
    public void StuckPartition_InABacklog_IsStalled_OnceItsConsumerHasNothingElseToDo()
    {
        var assessed = new Consumer { StuckFrom = BurstAt }.Play(poll: 5, until: 1200);

        // The other five partitions take about 420 seconds.
        Assert.InRange(assessed.Find(each => each.Reader.IsStuck).Second, BurstAt + 700, BurstAt + 780);
        Assert.Equal(SystemStates.Stalled, assessed[^1].Reader.State);
    }

    [Fact]
    public void StuckPartition_OfAnotherMember_DoesNotWaitForABacklog()
    {
        var assessed = new Consumer { StuckFrom = BurstAt, StuckMember = "b" }.Play(poll: 5, until: 700);

        Assert.InRange(assessed.Find(each => each.Reader.IsStuck).Second, BurstAt + 295, BurstAt + 310);
    }

    [Fact]
    public void Consumer_ThatHangsInABacklog_IsStalled_UntilItResumesInAnyPartition()
    {
        var assessed = new Consumer { Hangs = second => second is >= 500 and < 900 }.Play(poll: 5, until: 1500);

        var stalled = assessed.FindAll(each => each.Reader.IsStuck);
        Assert.InRange(stalled[0].Second, 795, 805);
        Assert.InRange(stalled[^1].Second, 895, 905);
    }

    private static List<int> SecondsOf(List<(int Second, ReaderAssessment Reader)> assessed, Func<ReaderAssessment, bool> holds) =>
        [.. assessed.Where(each => holds(each.Reader)).Select(each => each.Second)];

    /// <summary>Each of its 6 partitions gets a burst.</summary>
    private sealed record Consumer
    {
        private const int Partitions = 6;

        private readonly long[] _ends = new long[Partitions];
        private readonly long[] _fetched = new long[Partitions];
        private readonly long[] _done = new long[Partitions];
        private readonly double[] _arrived = new double[Partitions];
        private readonly long[] _polled = new long[Partitions];
        private double _busyFor;
        private int _restarts;

        /// <summary>The records that each partition gets in a second.</summary>
        public double Trickle { get; init; } = 1;

        /// <summary>Replaces the trickle from the time of the burst.</summary>
        public double? LaterTrickle { get; init; }

        public Func<int, bool> IsReplaced { get; init; } = _ => false;

        public int Burst { get; init; } = 8000;

        /// <summary>The records that it processes in a second.</summary>
        public double Speed { get; init; } = 100;

        public int Topics { get; init; } = 1;

        public string Member { get; init; } = "a";

        /// <summary>From this second on, the last partition is paused.</summary>
        public int StuckFrom { get; init; } = int.MaxValue;

        public string? StuckMember { get; init; }

        public Func<int, bool> Hangs { get; init; } = _ => false;

        public List<(int Second, ReaderAssessment Reader)> Play(int poll, int until, int from = 0)
        {
            var tracker = new SystemTracker();
            var commits = new long[Partitions];
            var commitAt = Math.Min(from, 0) + 3;
            List<(int, ReaderAssessment)> assessed = [];
            for (var second = Math.Min(from, 0); second <= until; second++)
            {
                Produce(second);
                if (IsReplaced(second))
                {
                    _restarts++;
                    _busyFor = 0;
                    commits.CopyTo(_polled, 0);
                }

                if (!Hangs(second) && Work(second) && second >= commitAt)
                {
                    commits = [.. _done];
                    commitAt = second + 5;
                }

                if (second % poll == 0 && second >= from)
                {
                    var reading = Polls.ReadingOf(Start.AddSeconds(second), [.. Observe(commits)]);
                    assessed.AddRange(tracker.Assess(reading).Readers.Select(reader => (second, reader)));
                }
            }

            return assessed;
        }

        private void Produce(int second)
        {
            for (var part = 0; part < Partitions; part++)
            {
                // Without a trickle, the consumer has still been seen to commit.
                var before = Trickle == 0 ? 1 : Trickle;
                _arrived[part] += second < BurstAt ? before : LaterTrickle ?? Trickle;
                _arrived[part] += second == BurstAt ? Burst : 0;
                _ends[part] = (long)_arrived[part];
            }
        }

        /// <returns>Whether it has finished a batch, and taken the next one of at most 500 records.</returns>
        private bool Work(int second)
        {
            _busyFor = Math.Max(_busyFor - 1, 0);
            if (_busyFor > 0)
            {
                return false;
            }

            _polled.CopyTo(_done, 0);
            var active = Enumerable.Range(0, second >= StuckFrom ? Partitions - 1 : Partitions).ToList();
            if (active.TrueForAll(part => _polled[part] == _fetched[part]))
            {
                _ends.CopyTo(_fetched, 0);
            }

            var room = 500L;
            foreach (var part in active)
            {
                var taken = Math.Min(room, _fetched[part] - _polled[part]);
                _polled[part] += taken;
                room -= taken;
            }

            _busyFor = (500 - room) / Speed;
            return true;
        }

        private IEnumerable<ReaderObservation> Observe(long[] commits) =>
            from part in Enumerable.Range(0, Partitions)
            let current = Member + new string('+', _restarts)
            let member = part == Partitions - 1 ? StuckMember ?? current : current
            group new PartitionObservation(part, commits[part], _ends[part], null, $"{commits[part]}") { Consumer = member }
                by part * Topics / Partitions into topic
            select new ReaderObservation("mailer", "group", $"topic-{topic.Key}", "records", 1, [.. topic]);
    }
}
