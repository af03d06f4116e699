namespace Quorate.Gateway.Tests.Health;

public sealed class ProblemGroupingTests
{
    private static readonly DateTimeOffset Now = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(SystemCauses.OutOfMemory)]
    [InlineData(SystemCauses.NoSpace)]
    public void FullSystem_IsOneGroup(string cause)
    {
        var members = Problem(ProblemKinds.SystemDegraded, "cache", "eu", 2) with { Cause = cause };
        var writes = (members with { Subject = "cache/writes", Severity = ProblemSeverities.Critical }).Completed();

        var groups = ProblemGrouping.Group([members, writes, (members with { Subject = "other" }).Completed()]);

        Assert.Equal(["cache/writes cache", "other"], groups.Select(group => string.Join(' ', group.All.Select(problem => problem.Subject))));
    }

    [Fact]
    public void LostQuorum_NamesItsNodes_AndFoldsOnlyItsOwnConsequences()
    {
        var groups = ProblemGrouping.Group(
        [
            Problem(ProblemKinds.QueueUnattended, "idle-for-hours", "us") with { Since = Now.AddHours(-3) },
            Problem(ProblemKinds.NodeAway, "n5", "us"),
            Problem(ProblemKinds.NodeAway, "n1", "eu"),
            Problem(ProblemKinds.NodeAway, "n4", "us"),
            Problem(ProblemKinds.RegionAway, "us", null),
            (Problem(ProblemKinds.RegionBehind, "eu", null) with { Detail = "us" }).Completed(),
            Problem(ProblemKinds.LockAwaited, "checkout", "us"),
            Problem(ProblemKinds.NoQuorum, null, "us") with { Severity = ProblemSeverities.Critical },
        ]);

        Assert.Equal("Region us has lost its quorum: n4 and n5 are down.", groups[0].Message);
        Assert.Equal(["checkout", "eu", "n4", "n5", "us"], groups[0].Consequences.Select(problem => problem.Subject).Order());
        Assert.Equal(["n1", "idle-for-hours"], groups.Skip(1).Select(group => Assert.Single(group.All).Subject));
    }

    [Fact]
    public void ManyQueues_AreOneGroup_WithTheTrueCountAndTheLargestFirst()
    {
        var queues = Enumerable.Range(1, 2000).Select(number => Problem(ProblemKinds.QueueUnattended, $"q{number}", number % 2 == 0 ? "eu" : "us", number));

        Assert.Equal("2,000 queues have messages but no consumer. Largest: 'q2000', 2,000.", Assert.Single(ProblemGrouping.Group(queues)).Message);
    }

    [Fact]
    public void QueueWithSeveralProblems_IsInOneGroup_UnderItsWorstProblem()
    {
        var groups = ProblemGrouping.Group(
        [
            Problem(ProblemKinds.DeadLetters, "mail", "eu", 94),
            Problem(ProblemKinds.QueueGrowing, "mail", "eu", 500),
            Problem(ProblemKinds.QueueUnattended, "mail", "eu", 500),
            Problem(ProblemKinds.DeadLetters, "mail", "us", 1),
            Problem(ProblemKinds.QueueUnattended, "orders", "eu", 9),
            Problem(ProblemKinds.QueueFull, "orders", "eu", 95) with { Severity = ProblemSeverities.Critical },
        ]);

        Assert.Equal(
            ["queue_full queue_unattended", "dead_letters", "queue_unattended dead_letters queue_growing"],
            groups.Select(group => string.Join(' ', group.All.Select(problem => problem.Kind))));
        Assert.Equal("us", groups[1].Cause.Region);
    }

    [Fact]
    public void UnreachableSystem_FoldsItsReaders_ButNotThoseOfAnotherSystem()
    {
        var groups = ProblemGrouping.Group(
        [
            Problem(ProblemKinds.ReaderStuck, "shop/billing/orders", "eu"),
            Problem(ProblemKinds.ReaderStuck, "shop-2/billing/orders", "eu"),
            Problem(ProblemKinds.SystemAway, "shop", "eu"),
        ]);

        Assert.Equal(["shop shop/billing/orders", "shop-2/billing/orders"], groups.Select(group => string.Join(' ', group.All.Select(each => each.Subject))));
    }

    [Fact]
    public void UnreachableSystem_DoesNotExplainAnOlderProblem()
    {
        var older = Problem(ProblemKinds.ReaderStuck, "shop/billing/orders", "eu") with { Since = Now.AddSeconds(-1) };

        Assert.Equal(2, ProblemGrouping.Group([older, Problem(ProblemKinds.SystemAway, "shop", "eu")]).Count);
    }

    [Fact]
    public void AnyProblems_AreEachInOneGroup_WhoseSeverityIsTheirWorst()
    {
        var random = new Random(7);
        string[] kinds = [.. typeof(ProblemKinds).GetFields().Select(kind => (string)kind.GetRawConstantValue()!)];
        string[] severities = [ProblemSeverities.Critical, ProblemSeverities.Warning, ProblemSeverities.Info];
        string[] names = ["eu", "us", "shop"];
        for (var round = 0; round < 300; round++)
        {
            var problems = Enumerable.Range(0, 40)
                .Select(number => Problem(Any(kinds), Any(names), Any(names), number) with { Severity = Any(severities), Detail = Any(names) }).ToList();

            var groups = ProblemGrouping.Group(problems);

            Assert.Equal(problems, groups.SelectMany(group => group.All).OrderBy(problem => problem.Value));
            var orders = groups.Select(group => group.All.Min(problem => ProblemGrouping.Order(problem.Severity))).ToList();
            Assert.Equal(orders.Order(), groups.Select(group => ProblemGrouping.Order(group.Severity)));
        }

        string Any(string[] values) => values[random.Next(values.Length)];
    }

    private static HealthProblem Problem(string kind, string? subject, string? region, double? value = null) =>
        new HealthProblem(kind, ProblemSeverities.Warning, subject, Now, value, null, $"{kind} {subject}", "") { Region = region }.Completed();
}
