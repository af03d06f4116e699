using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Tests.Metrics;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Alerts;

public sealed class ProblemSeriesTests
{
    private const string Scraper = "cluster:read: metrics:read:";

    private static readonly HealthProblem[] Problems =
    [
        Problem(ProblemKinds.ReaderStuck, "events/billing/orders.eu"), Problem(ProblemKinds.ReaderStuck, "events/audit/salaries"),
        Problem(ProblemKinds.DeadLetters, "a\"b\\c\nd"), Problem(ProblemKinds.NoQuorum, null),
        Problem(ProblemKinds.LedgerAccountLow, "olga"),
    ];

    [Fact]
    public void Series_NameTheSystemAndTheObject_AndLinkToTheRunbook() => Assert.Equal(
        [
            """reader_stuck system="events",object="billing",source="orders.eu" 1""",
            """reader_stuck system="events",object="audit",source="salaries" 1""",
            """dead_letters system="quorate",object="a\"b\\c\nd" 1""",
            """no_quorum system="quorate" 1""",
            """ledger_account_low system="quorate" 1""",
        ],
        Read(Problems, Scraper));

    [Fact]
    public void Team_SeesOnlyItsObjects() => Assert.Equal(
        ["""reader_stuck system="events",object="billing",source="orders.eu" 1"""],
        Read(Problems, "systems:read:events/orders."));

    [Fact]
    public void ObjectsBeyondTheLimit_AreCountedInOneSeries()
    {
        var series = Read(Enumerable.Range(0, 3000).Select(i => Problem(ProblemKinds.DeadLetters, $"q{i}")), Scraper);

        Assert.Equal(51, series.Count);
        Assert.Equal("""dead_letters overflow="true" 2950""", series[^1]);
    }

    internal static string TextOf(IEnumerable<HealthProblem> problems, string grants = Scraper) => ProblemSeries.TextOf(
        problems, new Rights("caller", [], [.. grants.Split(' ').Select(Rights.Parse)]),
        kind => $"https://example.org/runbook#{kind}");

    internal static HealthProblem Problem(string kind, string? subject) =>
        new HealthProblem(kind, "warning", subject, default, null, null, "", "").Completed();

    private static List<string> Read(IEnumerable<HealthProblem> problems, string grants) =>
    [
        .. from sample in Exposition.Read(TextOf(problems, grants) + "# EOF\n", isOpenMetrics: true)[ProblemSeries.Name].Samples
           let kind = sample.Labels.Split('"')[1]
           let shared = $"kind=\"{kind}\",severity=\"warning\",runbook_url=\"https://example.org/runbook#{kind}\","
           select $"{kind} {sample.Labels.Replace(shared, "")} {sample.Value}",
    ];
}
