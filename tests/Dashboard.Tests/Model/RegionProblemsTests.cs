using Quorate.Dashboard.Model;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class RegionProblemsTests
{
    [Fact]
    public void Join_HasTheWorstFirstAndWhatIsBetweenRegionsOnce()
    {
        var joined = RegionProblems.Join(
        [
            ("eu", View(Problem(ProblemKinds.LockAwaited, ProblemSeverities.Warning, "a"), Problem(ProblemKinds.ConflictsOpen, ProblemSeverities.Info, null))),
            ("us", View(Problem(ProblemKinds.NoQuorum, ProblemSeverities.Critical, null), Problem(ProblemKinds.LockAwaited, ProblemSeverities.Warning, "a"), Problem(ProblemKinds.ConflictsOpen, ProblemSeverities.Info, null))),
            ("ap", null),
        ])!;

        Assert.Equal([("us", ProblemKinds.NoQuorum), ("eu", ProblemKinds.LockAwaited), ("us", ProblemKinds.LockAwaited), (null, ProblemKinds.ConflictsOpen)], joined.Items.Select(item => (item.Region, item.Kind)));
        Assert.Equal([(ProblemKinds.ConflictsOpen, 1L), (ProblemKinds.LockAwaited, 2L), (ProblemKinds.NoQuorum, 1L)], joined.Counts.Select(count => (count.Kind, count.Count)).Order());
    }

    [Fact]
    public void Join_NothingKnown_IsNothing() => Assert.Null(RegionProblems.Join([("eu", null)]));

    private static HealthProblem Problem(string kind, string severity, string? subject) => new HealthProblem(kind, severity, subject, Examples.Now, null, null, "", "").Completed();

    private static ProblemsView View(params HealthProblem[] items) => new(Examples.Now, items, [.. items.Select(item => new ProblemCount(item.Kind, item.Severity, 1))]);
}
