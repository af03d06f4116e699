using Quorate.Gateway.Adapters;
using Quorate.Gateway.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// A generated consumer that behaves like Kafka's Java client. It fetches all of its partitions, and finishes the records
/// of one before it turns to the next. It processes 100 records a second, and commits every 5 seconds.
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
    public void Backlog_IsNeverAStall_AndHasItsGrace(int poll, int trickle, int topics, string member)
    {
        var assessed = new Consumer { Trickle = trickle, Topics = topics, Member = member }.Play(poll, until: 1500);

        Assert.DoesNotContain(assessed, each => each.Reader.IsStuck);
        Assert.Contains(assessed, each => each.Reader.State == SystemStates.CatchingUp);
        Assert.All(assessed.Where(each => each.Reader.Age.Value > 300), each => Assert.True(each.Reader.MayDrain, $"{each}"));
    }

    [Theory]
    [InlineData(5, 35)]
    [InlineData(30, 90)]
    public void StuckPartition_BesideOthersThatKeepUp_IsStalledInTime_AndStaysSoDuringABacklog(int poll, int within)
    {
        var assessed = new Consumer { StuckFrom = 120 }.Play(poll, until: 1000);

        Assert.All(
            assessed.Where(each => each.Second >= 120 + within), each => Assert.Equal(SystemStates.Stalled, each.Reader.State));
    }

    [Fact]
    public void StuckPartition_InABacklog_IsStalled_OnceItsConsumerHasNothingElseToDo()
    {
        var assessed = new Consumer { StuckFrom = BurstAt }.Play(poll: 5, until: 1000);

        // The other five partitions take about 420 seconds.
        Assert.InRange(assessed.Find(each => each.Reader.IsStuck).Second, BurstAt + 400, BurstAt + 480);
        Assert.Equal(SystemStates.Stalled, assessed[^1].Reader.State);
    }

    [Fact]
    public void StuckPartition_OfAnotherMember_DoesNotWaitForABacklog()
    {
        var assessed = new Consumer { StuckFrom = BurstAt, StuckMember = "b" }.Play(poll: 5, until: 400);

        Assert.InRange(assessed.Find(each => each.Reader.IsStuck).Second, BurstAt + 30, BurstAt + 40);
    }

    [Fact]
    public void Consumer_ThatHangsInABacklog_IsStalled_UntilItResumesInAnyPartition()
    {
        var assessed = new Consumer { Hangs = second => second is >= 400 and < 600 }.Play(poll: 5, until: 1200);

        var stalled = assessed.FindAll(each => each.Reader.IsStuck);
        Assert.InRange(stalled[0].Second, 425, 435);
        Assert.InRange(stalled[^1].Second, 595, 605);
    }

    /// <summary>Each of its 6 partitions gets a burst of 8,000 records.</summary>
    private sealed record Consumer
    {
        private const int Partitions = 6;

        private readonly long[] _ends = new long[Partitions];
        private readonly long[] _fetched = new long[Partitions];
        private readonly long[] _done = new long[Partitions];

        /// <summary>The records that each partition gets in a second.</summary>
        public int Trickle { get; init; } = 1;

        public int Topics { get; init; } = 1;

        public string Member { get; init; } = "a";

        /// <summary>From this second on, the last partition is paused.</summary>
        public int StuckFrom { get; init; } = int.MaxValue;

        public string? StuckMember { get; init; }

        public Func<int, bool> Hangs { get; init; } = _ => false;

        public List<(int Second, ReaderAssessment Reader)> Play(int poll, int until)
        {
            var tracker = new SystemTracker();
            var commits = new long[Partitions];
            List<(int, ReaderAssessment)> assessed = [];
            for (var second = 0; second <= until; second++)
            {
                Work(second);
                if (second % 5 == 3)
                {
                    commits = [.. _done];
                }

                if (second % poll == 0)
                {
                    var reading = Polls.ReadingOf(Start.AddSeconds(second), [.. Observe(commits)]);
                    assessed.AddRange(tracker.Assess(reading).Readers.Select(reader => (second, reader)));
                }
            }

            return assessed;
        }

        private void Work(int second)
        {
            var active = Enumerable.Range(0, second >= StuckFrom ? Partitions - 1 : Partitions).ToList();
            var needsFetch = active.TrueForAll(part => _done[part] == _fetched[part]);
            var capacity = Hangs(second) ? 0L : 100;
            for (var part = 0; part < Partitions; part++)
            {
                // Without a trickle, the consumer has still been seen to commit.
                _ends[part] += (second == BurstAt ? 8000 : 0) + (second < BurstAt ? Math.Max(Trickle, 1) : Trickle);
                _fetched[part] = needsFetch ? _ends[part] : _fetched[part];
                var taken = active.Contains(part) ? Math.Min(capacity, _fetched[part] - _done[part]) : 0;
                _done[part] += taken;
                capacity -= taken;
            }
        }

        private IEnumerable<ReaderObservation> Observe(long[] commits) =>
            from part in Enumerable.Range(0, Partitions)
            let member = part == Partitions - 1 ? StuckMember ?? Member : Member
            group new PartitionObservation(part, commits[part], _ends[part], null, $"{commits[part]}") { Consumer = member }
                by part * Topics / Partitions into topic
            select new ReaderObservation("mailer", "group", $"topic-{topic.Key}", "records", 1, [.. topic]);
    }
}
