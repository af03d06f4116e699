using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Systems;

namespace Quorate.Gateway.Tests.Health;

/// <summary>Passes the polls of the system "s" through the assessment and the rules, and keeps their alerts open.</summary>
internal sealed class JudgedSystem(params AlertOverrideView[] overrides)
{
    public static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 0, TimeSpan.Zero);

    private readonly HealthJudge _judge = new();
    private SystemPicture _picture = Polls.Unread("s");
    private IReadOnlyList<Verdict> _verdicts = [];

    public SystemTracker Tracker { get; set; } = new();

    public AlertOverrideView[] Overrides { get; set; } = overrides;

    public List<HealthProblem> Firing => [.. _verdicts.Where(verdict => verdict.Fires).Select(verdict => verdict.Problem)];

    /// <summary>Each alert with the second at which it began to fire.</summary>
    public List<(int Second, HealthProblem Problem)> Fired { get; } = [];

    /// <summary>The first row of a list, as every interface shows it.</summary>
    public TRow Row<TRow>(string? name = null)
        where TRow : SystemRow
    {
        var row = _picture.Rows[SystemFacets.Of(typeof(TRow))].First(each => name is null || each.Name == name);
        return (TRow)RowProjector.Project(row, _verdicts.Where(each => each.Problem.Subject == row.Id), isCurrent: true);
    }

    public JudgedSystem Play(int from, int until, int poll, Func<int, IEnumerable<object>> observe)
    {
        for (var second = from; second <= until; second += poll)
        {
            var rules = HealthRules.All.With(Overrides);
            var reading = Polls.ReadingOf(Start.AddSeconds(second), observe(second));
            reading.Settings = RuleSettings.Of(rules, "s");
            _picture = _picture.After(reading, Tracker.Assess(reading));
            var systems = new SystemFacts(_picture) { Now = reading.At };
            var before = Firing;
            var open = before.ConvertAll(
                problem => new AlertView(problem.Kind + problem.Subject, problem.Kind, AlertStates.Firing, problem, null));
            _verdicts = _judge.Judge(new(reading.At, systems, new JobRules.Facts(systems)) { Rules = rules, Open = open }).Verdicts;
            var news = Firing.ExceptBy(before.Select(each => (each.Kind, each.Subject)), each => (each.Kind, each.Subject));
            Fired.AddRange(news.Select(problem => (second, problem)));
        }

        return this;
    }
}
