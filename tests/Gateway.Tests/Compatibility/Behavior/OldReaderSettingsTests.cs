using System.Security.Cryptography;
using System.Text;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Backends.Adapters.Observed;
using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Upgrades;
using Quorate.Gateway.Tests.Systems;
using Quorate.Node.Access;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>The learned intervals and the delays of reader_stuck, as release 0.9.0 stored them.</summary>
[Collection(GuardedFixture.Name)]
public sealed class OldReaderSettingsTests(GuardedFixture gateways)
{
    private const string Schedules = "reader-schedules/all";

    private ClusterClient Cluster => gateways.Plain.Cluster;

    [Theory]
    [InlineData(30_000, 0, 300_000)]
    [InlineData(120_000, 0, 300_000)]
    [InlineData(900_000, 0, 900_000)]
    [InlineData(5000, 0, 35_000)]
    [InlineData(30_000, WrittenRule.CurrentVersion, 30_000)]
    public void StoredDelay_NeverBecomesShorter(long storedMs, int version, long delayMs)
    {
        var rule = RuleBook.Of(ProblemKinds.ReaderStuck, new("critical", "Call us.", storedMs) { Version = version });
        var adjusted = new WrittenOverride(ProblemKinds.ReaderStuck, "object", "a/b", ForMs: storedMs, Version: version);

        Assert.Equal((delayMs, delayMs), ((long)rule!.After.TotalMilliseconds, adjusted.ToView().ForMs));
    }

    [Fact]
    public async Task LearnedIntervals_BecomeOverrides_Once()
    {
        var at = DateTimeOffset.UtcNow.ToString("O");
        var json = $$"""
            {"{{KeyOf("nightly")}}":{"length":"23:59:30","at":"{{at}}","server":"a"},
             "{{KeyOf("sink")}}":{"length":"00:01:00","at":"{{at}}"},
             "{{KeyOf("unlisted")}}":{"length":"02:00:00","at":"{{at}}"} }
            """;
        await Cluster.ExecuteAsync(new GatewayRecordPut(Schedules, Encoding.UTF8.GetBytes(json), -1), WriteOptions.None, default);

        await ConvertAsync("nightly", "sink");

        var converted = Assert.Single(Overrides());
        Assert.Equal(("old/nightly/a%2Fb", 48 * 3_600_000L, OldSchedules.Reason), (converted.Subject, converted.ForMs, converted.Reason));
        Assert.Equal(TimeSpan.FromHours(48), RuleSettings.Of(RuleBook.Read(Cluster), "old").PatienceOf("nightly", "a/b"));

        await gateways.Admin.DeleteAlertOverrideAsync(converted.Rule, converted.Match, converted.Subject);
        await ConvertAsync("nightly", "unlisted");

        var later = Assert.Single(Overrides());
        Assert.Equal("old/unlisted/a%2Fb", later.Subject);
        Assert.Null(Cluster.Peek(state => state.GatewayRecords.Get(Schedules)));
        await gateways.Admin.DeleteAlertOverrideAsync(later.Rule, later.Match, later.Subject);
    }

    private static string KeyOf(string group) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"old//{group}/a%2Fb")), 0, 8);

    private IEnumerable<AlertOverrideView> Overrides() =>
        RuleBook.Read(Cluster).SelectMany(rule => rule.Overrides).Where(each => each.Subject.StartsWith("old/", StringComparison.Ordinal));

    private Task ConvertAsync(params string[] groups)
    {
        var readers = groups.Select(group => new ReaderObservation(group, "group", "a/b", "records", 0, [new(0, 1, 2)]));
        var picture = new SystemTracker().Poll(Polls.ReadingOf(DateTimeOffset.UtcNow, readers), "old");
        return gateways.Plain.Service<OldSchedules>().ConvertAsync([picture], default);
    }
}
