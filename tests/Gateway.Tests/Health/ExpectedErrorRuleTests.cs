using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Metrics;
using static Quorate.Gateway.Tests.Health.JudgedSystem;

namespace Quorate.Gateway.Tests.Health;

/// <summary>Expected errors notify only if they surge. The queue keeps its newest 100 failed jobs.</summary>
public sealed class ExpectedErrorRuleTests
{
    private const string Invalid = "Invalid address ann@example.org";

    private static readonly AlertOverrideView Expecting =
        new(ProblemKinds.JobsFailed, AlertOverrideMatches.Prefix, "s/bull:") { ExpectedErrors = ["Invalid address <*>"] };

    [Theory]
    [InlineData("Invalid address <*>", Invalid, true)]
    [InlineData("Invalid", Invalid, true)]
    [InlineData("<*>@example.org", Invalid, true)]
    [InlineData("address", Invalid, false)]
    [InlineData("HTTP 404 from <*>", "HTTP 500 from api.example.org", false)]
    [InlineData("a<*>b<*>c", "acb", false)]
    [InlineData("Invalid", null, false)]
    public void ExpectedError_MatchesABeginning(string expected, string? error, bool matches) =>
        Assert.Equal(matches, ErrorPattern.Matches(expected, error));

    [Theory]
    [InlineData("HTTP 404 for order 17 at api.example.org", "HTTP 404 for order <*> at <*>")]
    [InlineData(Invalid, "Invalid address <*>")]
    [InlineData("12345", "12345")]
    public void Proposal_MasksWhatVaries_ButNoStatus(string error, string expected) =>
        Assert.Equal(expected, ErrorPattern.ExpectedOf(error));

    [Theory]
    [InlineData(0.01)]
    [InlineData(0.5)]
    [InlineData(3)]
    public void SteadyExpectedErrors_NotifyNobody_AndStayListed(double perSecond)
    {
        var system = new JudgedSystem(Expecting).Play(0, 7200, 15, Queue(Every(perSecond, -120, 7200)));

        Assert.Empty(system.Fired);
        Assert.InRange(system.Row<SystemQueue>().Jobs!.Failed!.Value, 1, 100);
    }

    [Fact]
    public void OtherError_Fires_AndCountsAlone()
    {
        var system = new JudgedSystem(Expecting).Play(0, 900, 15, Queue([.. Every(0.01, -120, 900), (600, "SMTP is down")]));

        var (second, problem) = Assert.Single(system.Fired);
        Assert.Equal((600, 1), (second, problem.Value));
    }

    [Theory]
    [InlineData(20)]
    [InlineData(3000)]
    public void Surge_Fires_ForAsLongAsItLasts_AndEachTime(int at)
    {
        var queue = Queue([.. Every(0.02, -600, 20_000), .. Every(2, at, at + 5000), .. Every(2, at + 6000, at + 6200)]);
        var system = new JudgedSystem(Expecting).Play(0, at + 5000, 15, queue);
        Assert.Contains("with expected errors", Assert.Single(system.Firing).Message);

        system.Play(at + 5015, at + 7000, 15, queue);

        Assert.Equal(2, system.Fired.Count);
        Assert.InRange(system.Fired[0].Second, at, at + 60);
        Assert.InRange(system.Fired[1].Second, at + 6000, at + 6060);
        Assert.Empty(system.Firing);
    }

    [Fact]
    public void Surge_OutlastsARestart()
    {
        var queue = Queue(Every(2, 600, 1500));
        var system = new JudgedSystem(Expecting).Play(0, 900, 15, queue);

        system.Tracker = new SystemTracker();

        Assert.Single(system.Play(930, 1500, 15, queue).Firing);
        Assert.Empty(system.Play(1515, 1900, 15, queue).Firing);
        Assert.Single(system.Fired);
    }

    [Fact]
    public void Batches_LikeTheOneThatWasMarked_AreNoSurge()
    {
        var queue = Queue([.. Enumerable.Range(0, 5).SelectMany(run => Every(2, (run * 3600) - 100, (run * 3600) - 70))]);

        Assert.Empty(new JudgedSystem(Expecting).Play(0, 5 * 3600, 30, queue).Fired);
    }

    [Theory]
    [InlineData(Invalid, false)]
    [InlineData("SMTP is down", true)]
    public void Retries_WithExpectedErrors_AreNoOutage(string error, bool fires)
    {
        var system = new JudgedSystem(Expecting).Play(0, 900, 30, second =>
        {
            var failing = Enumerable.Range(0, 60 + (second / 10)).Select(id => Start.AddSeconds((10 * id) - 600))
                .Select(at => new FailingJob($"{at}", 1, at) { Error = error, State = JobStates.Delayed });
            return [Observe([]) with { Retries = new(Start.AddSeconds(second), [.. failing], IsSample: false) }];
        });

        Assert.Equal(fires, system.Fired.Count > 0);
    }

    private static List<(double At, string Error)> Every(double perSecond, int from, int until) =>
        [.. Enumerable.Range(0, (int)((until - from) * perSecond)).Select(index => (from + (index / perSecond), Invalid))];

    private static Func<int, IEnumerable<object>> Queue(List<(double At, string Error)> failures) => second =>
    {
        var kept = failures.Where(each => each.At <= second).OrderBy(each => each.At).TakeLast(100);
        return [Observe([.. kept.Select(each => new FailedJob($"{each}", Start.AddSeconds(each.At), each.Error))])];
    };

    private static QueueObservation Observe(List<FailedJob> failed)
    {
        var jobs = new JobQueueView(JobLibraries.BullMq, "mail", 0, 0, 0, failed.Count, false, Workers: 1);
        return new(new("bull:mail", jobs.Library, SystemStates.Ok, 0, null) { Jobs = jobs })
        {
            FailureTimes = FailureTimes.Of(failed.Select(job => job.At!.Value)),
            Errors = failed.Count == 0 ? null : new(failed, IsSample: false),
        };
    }
}
