using Xunit.Abstractions;
using static System.FormattableString;

namespace Quorate.Gateway.Tests.Scenarios;

/// <summary>Judges the gateway on recordings of real applications. See tests/Scenarios/README.md.</summary>
public sealed class RecordedScenarioTests(ITestOutputHelper output)
{
    [Fact]
    public async Task HealthyApplications_NotifyNobody_AndEveryOutageIsNotifiedInTime()
    {
        List<List<Score>> runs = [];
        foreach (var (isViewed, restarts) in ((bool, bool)[])[(true, false), (false, false), (true, true), (false, true)])
        {
            await using var replay = new Replay(isViewed, restarts);
            runs.Add(await replay.RunAsync());
        }

        output.WriteLine(TableOf(runs));
        var faults = runs.Index().SelectMany(run => run.Item.SelectMany(score => FaultsOf(score, run.Index))).ToList();
        Assert.True(faults.Count == 0, string.Join('\n', faults));
        Assert.InRange(runs[0].Count(score => score.Delays.Count > 0), 12, runs[0].Count - 12);
    }

    [Fact]
    public async Task Upgrade_SendsTheSameNotificationsAsARestart()
    {
        await using var restarted = new Replay(isViewed: false, restarts: true);
        await using var upgraded = new Replay(isViewed: false, restarts: true) { Upgrades = true };

        await restarted.RunAsync();
        await upgraded.RunAsync();

        Assert.NotEmpty(restarted.Notifications);
        Assert.Equal(restarted.Notifications, upgraded.Notifications);
    }

    [Fact]
    public void Recordings_StayBelow3Megabytes() => Assert.InRange(Recording.Bytes, 1, 3_000_000);

    private static IEnumerable<string> FaultsOf(Score score, int run)
    {
        var missed = score.Missed.Select(outage => $"the outage of '{outage.Object}' was missed or late");
        var states = score.FalseStates.Take(1).Select(first => $"{first} ({score.FalseStates.Count} s in all)");
        return score.FalseNotifications.Concat(missed).Concat(states)
            .Select(fault => $"{score.Recording.Name}, run {run + 1}: {fault}");
    }

    /// <summary>The counts are sums over the four runs. The delays are those of each run.</summary>
    private static string TableOf(List<List<Score>> runs)
    {
        var rows = runs.SelectMany(run => run).GroupBy(score => score.Recording.Name).Select(scores =>
        {
            var truth = scores.First().Recording.Truth;
            var delays = scores.Select(score => score.Delays.Count == 0 ? "–" : Invariant($"{score.Delays.Values.Max():0}"));
            var limit = truth.Outages.Length == 0 ? "healthy" : Invariant($"{truth.Outages.Max(each => each.WithinSeconds):0}");
            return $"| `{scores.Key}` | {truth.Library} | {limit} | {string.Join(" | ", delays)} "
                + $"| {scores.Sum(score => score.FalseNotifications.Count)} | {scores.Sum(score => score.Missed.Count)} "
                + $"| {scores.Sum(score => score.FalseStates.Count)} |";
        });
        string[] head =
        [
            "| Scenario | Library | Limit, s | Viewed, s | Unviewed, s | Viewed, restarted, s | Unviewed, restarted, s "
                + "| False notifications | Missed | False states, s |",
            "|---|---|--:|--:|--:|--:|--:|--:|--:|--:|",
        ];
        return string.Join('\n', head.Concat(rows));
    }
}
