using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Resting;
using Quorate.Gateway.Operations.Health.Rules;

namespace Quorate.Gateway.Tests.Health;

/// <summary>An idle object is not judged in every round, and has the same verdicts as if it were.</summary>
public sealed class RestingTests
{
    private const int Queues = 2 * RestingArea.MinObjects;

    private static readonly DateTimeOffset Start = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly HealthJudge _judge = new();
    private readonly HealthJudge[] _ofParts = [new(), new(), new(), new()];
    private readonly Dictionary<ProblemKey, ProblemNote> _notes = [];
    private readonly QueueFacts[] _queues =
        [.. Enumerable.Range(0, Queues).Select(number => new QueueFacts($"q{number}", 1, 0, Start, null))];

    private IReadOnlyList<HealthRule> _rules = HealthRules.All;
    private List<AlertView> _open = [];
    private DateTimeOffset _now = Start;

    [Fact]
    public void IdleQueues_AreNotJudged_ButStillCounted()
    {
        Assert.Empty(Run(seconds: 40).Judged);
        var reported = Run(seconds: 60);

        Assert.Empty(reported.Judged);
        Assert.Equal([new(ProblemKinds.QueueUnattended, ProblemSeverities.Warning, Queues)], reported.View.Counts);
        Assert.Equal(Queues, reported.View.Items.Count);
        Assert.True(Run(seconds: 20).HasSameProblems(reported));
    }

    [Fact]
    public void ChangedQueue_AndQueueWithAnAlert_AreJudgedAlone()
    {
        var problem = Run(seconds: 100).Verdicts[0].Problem;
        _open = [new("id", ProblemKinds.QueueUnattended, AlertStates.Firing, problem, null)];
        _queues[7] = _queues[7] with { Ready = 9 };

        Assert.Equal(["q7", problem.Subject], Run(seconds: 2).Judged.Select(verdict => verdict.Problem.Subject));
        Assert.Equal([problem.Subject], Run(seconds: 30).Judged.Select(verdict => verdict.Problem.Subject));
    }

    [Fact]
    public void DisabledRule_EndsItsRestingProblems()
    {
        Run(seconds: 100);
        _rules = [.. _rules.Select(rule => rule with { Enabled = rule.Kind != ProblemKinds.QueueUnattended })];

        Assert.Empty(Run(seconds: 2).View.Counts);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void RandomChanges_GiveTheVerdictsOfAFullEvaluation(int seed)
    {
        var random = new Random(seed);
        for (var step = 0; step < 40; step++)
        {
            foreach (var index in Enumerable.Range(0, 10).Select(_ => random.Next(Queues)))
            {
                _queues[index] = random.Next(5) switch
                {
                    0 => _queues[index] with { LastTakenAt = _now },
                    1 => _queues[index] with { IsTaken = !_queues[index].IsTaken },
                    2 => _queues[index] with { Fill = random.Next(2) },
                    3 => _queues[index] with { Dead = random.Next(2) },
                    _ => _queues[index] with { Ready = random.Next(3), OldestAt = _now },
                };
            }

            Run(seconds: 16);
        }

        Assert.InRange(Run(seconds: 100).Judged.Count, 0, Queues / 10);
    }

    private static IEnumerable<string> TextOf(IEnumerable<Verdict> verdicts) => verdicts
        .Select(each => $"{each.Key} {each.Fires} {each.Problem.Since:O} {each.Problem.Message}")
        .Order(StringComparer.Ordinal);

    /// <summary>Compares each round with judges whose parts are too small to rest.</summary>
    private HealthEvaluation Run(int seconds)
    {
        HealthEvaluation? latest = null;
        for (var end = _now.AddSeconds(seconds); _now < end; _now = _now.AddSeconds(2))
        {
            latest = _judge.Judge(FactsOf(_queues));
            var parts = _queues.Chunk(Queues / _ofParts.Length).Zip(_ofParts, (part, judge) => judge.Judge(FactsOf(part)));
            var expected = parts.SelectMany(part => part.Verdicts).ToList();
            Assert.Equal(TextOf(expected), TextOf(latest.Verdicts));

            var firing = expected.Where(verdict => verdict.Fires).ToDictionary(verdict => verdict.Key);
            _notes.Keys.Except(firing.Keys).ToList().ForEach(key => _notes.Remove(key));
            foreach (var (key, verdict) in firing)
            {
                _notes.TryAdd(key, new(_now) { IsCovered = true, Since = verdict.Problem.Since.ToUnixTimeMilliseconds() });
            }
        }

        return latest!;
    }

    private HealthFacts FactsOf(QueueFacts[] queues) =>
        new(_now, new QueueRules.Facts(queues)) { Rules = _rules, Open = _open, NoteOf = _notes.GetValueOrDefault };
}
