using System.Text.Json;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Systems;

namespace Quorate.Gateway.Tests.Health;

/// <summary>
/// The group <c>billing</c> reads three topics. A gateway that starts later does not find those that are denied.
/// </summary>
public sealed class CoverageFindingsTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Theory]
    [InlineData("payments", false, true)]
    [InlineData("payments", true, true)]
    [InlineData("payments orders", false, true)]
    [InlineData("payments orders refunds", false, false)]
    [InlineData("payments orders refunds", true, false)]
    public void AlertOnHiddenTopics_ContinuesAfterARestart_UntilTheyAreRead(string readable, bool isReleased, bool continues)
    {
        var tracker = new SystemTracker();
        tracker.Poll(Read(0, ["orders", "payments", "refunds"]), "bus");
        var denied = Read(30, ["payments"], hidden: ["orders", "refunds"]);
        denied.Gaps.Add(new("Metadata", "Not authorized.", IsDenied: true));
        var found = new HealthJudge().Judge(new(Start, new SystemFacts(tracker.Poll(denied, "bus")))).Verdicts.Single().Problem;
        var stored = JsonSerializer.Deserialize<HealthProblem>(JsonSerializer.Serialize(found, ContractJson.Options), ContractJson.Options)!;
        Assert.Equal(found, stored);
        var alert = new AlertView("id", found.Kind, AlertStates.Firing, isReleased ? stored with { Unreadable = null } : stored, null);

        var restarted = new SystemTracker().Poll(Read(300, readable.Split(' ')), "bus");

        Assert.Equal(continues ? found.Message : null, CoverageFindings.Of(restarted, [alert])?.Sentence(found.Kind));
    }

    private static Reading Read(int second, string[] topics, string[]? hidden = null)
    {
        var reading = new Reading(Start.AddSeconds(second));
        foreach (var topic in topics.Concat(hidden ?? []))
        {
            var isHidden = !topics.Contains(topic);
            reading.Queues.Add(new(new(topic, "topic", isHidden ? SystemStates.Unknown : SystemStates.Ok, 0, null)));
            reading.Readers.Add(new("billing", "group", topic, "records", 1, [new(0, 0, 0)]) { IsUnread = isHidden });
        }

        return reading;
    }
}
