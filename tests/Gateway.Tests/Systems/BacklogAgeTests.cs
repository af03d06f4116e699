using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>The age of a Kafka backlog that existed before the gateway's first poll.</summary>
[Collection(GuardedFixture.Name)]
public sealed class BacklogAgeTests(GuardedFixture gateways) : IDisposable
{
    private const string Monitor = "Monitor depth and lag";
    private const string Timestamps = "View messages and their timestamps";

    private readonly StubKafka _kafka = new();

    public void Dispose() => _kafka.Dispose();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task MovingGroups_OnOnePartition_HaveTheTimestampOfTheirNextRecord_InEveryPoll()
    {
        await FillAsync(Monitor, Timestamps);
        var (address, backend) = SystemWatch.Parse(
            $"kafka://{_kafka.Address}", gateways.Plain.Service<IEnumerable<IBackend>>());
        using var system = backend.Open(address, GatewayTime.CreateBudget());
        for (var poll = 0; poll < 3; poll++)
        {
            Commit("billing", 1 + poll);
            Commit("mail", 5 + poll);

            // The probe of the partition's start expires in every poll.
            var reading = new Reading(DateTimeOffset.UnixEpoch.AddMinutes(poll));
            await system.Get<ISystemMonitor>().ReadAsync(reading);

            Assert.Equal(2, reading.Readers.Count(row => row.Parts[0].NextAt is not null));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task AgeThatIsNotMeasured_IsAbsentFromMetrics_AndItsBoundSurvivesAnEdit_ButNotAnotherCluster()
    {
        await FillAsync(Monitor);
        Commit("billing", 1);
        Commit("current", 10);
        _kafka.Groups["failing"] = new(1) { Assigned = "orders" };
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}");
        var before = await system.RowAsync<SystemLag>("billing", row => row.BehindSeconds > 0);
        await system.RowAsync<SystemLag>("failing", row => row.State == SystemStates.Unknown);
        await system.RowAsync<SystemLag>("current", row => row.State == SystemStates.Ok);

        Assert.Contains("\"current\"", Assert.Single(await AgesAsync()));
        _kafka.Commits.TryRemove(("current", "orders", 0), out _);
        await system.RowAsync<SystemLag>("current", row => row.State == SystemStates.Unknown);
        Assert.Empty(await AgesAsync());

        await gateways.Admin.PutSystemAsync(system.Name, $"kafka://{_kafka.Address}?allow=tail");
        await system.UntilAsync(view => view is { Capabilities: not null, ReadAt: not null });
        var after = await system.RowAsync<SystemLag>("billing", row => row.ReadAt > before.ReadAt);

        Assert.True(after.IsAtLeast);
        Assert.Equal(SinceOf(before), SinceOf(after), TimeSpan.FromMilliseconds(5));

        using var other = new StubKafka { ClusterId = "other" };
        other.Grant(DocumentedPermissions.Systems, Monitor);
        other.Create("orders").Partitions[0].End = 10;
        other.Commits[("billing", "orders", 0)] = 1;
        other.Groups["billing"] = new(1);
        await gateways.Admin.PutSystemAsync(system.Name, $"kafka://{other.Address}");
        await system.UntilAsync(view => view is { Capabilities: null, ReadAt: not null });
        var replaced = await system.RowAsync<SystemLag>(
            "billing", row => row.ReadAt > after.ReadAt && row.BehindSeconds > 0);

        Assert.True(SinceOf(replaced) > after.ReadAt);

        async Task<IEnumerable<string>> AgesAsync() =>
            (await gateways.Plain.Api.GetAsync("/metrics")).Ok().Text.Split('\n')
            .Where(line => line.StartsWith("quorate_system_lag_seconds", StringComparison.Ordinal))
            .Where(line => line.Contains(system.Name));

        static DateTimeOffset SinceOf(SystemLag row) => row.ReadAt!.Value.AddSeconds(-row.BehindSeconds);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task CustomRule_FiresOnABound_AndOutlastsAnUnknownAge()
    {
        await FillAsync(Monitor);
        Commit("billing", 1);
        await using var system = await Fronted.AddAsync(gateways, $"kafka://{_kafka.Address}");
        var series = $"quorate_system_lag_seconds{{system=\"{system.Name}\"}}";
        var rule = new { expression = $"{series} > 0.001", severity = "info", advice = "Look.", forMs = 0 };
        var path = Routes.AlertRule(system.Name);
        (await gateways.Plain.Api.PutAsync(path, System.Text.Json.JsonSerializer.Serialize(rule))).Ok();
        try
        {
            await system.UntilAsync(() => Task.FromResult(Found() is { Fires: true, HasAlert: true }));
            Assert.Contains("is more than", Found()!.Problem.Message);

            _kafka.Commits.Clear();
            await system.UntilAsync(() => Task.FromResult(Found() is null or { IsUnknown: true }));
            Assert.True(Found() is { Fires: true });
            var sampler = gateways.Plain.Service<SeriesSampler>();
            Assert.DoesNotContain(sampler.Tracked, sample => SeriesSelector.Parse(series)!.Matches(sample.Series));

            Commit("billing", 10);
            await system.UntilAsync(() => Task.FromResult(Found() is null));
        }
        finally
        {
            await gateways.Admin.DeleteAlertRuleAsync(system.Name);
        }

        Operations.Health.Verdict? Found() => gateways.Plain.Service<Operations.Health.HealthMonitor>().Verdicts
            .FirstOrDefault(verdict => verdict.Rule == system.Name);
    }

    private void Commit(string group, long offset)
    {
        _kafka.Commits[(group, "orders", 0)] = offset;
        _kafka.Groups[group] = new(1) { Assigned = "orders" };
    }

    private Task FillAsync(params string[] purposes)
    {
        _kafka.Grant(DocumentedPermissions.Systems, purposes);
        _kafka.Create("orders");
        return _kafka.ProduceAsync("orders", Enumerable.Repeat<(string?, string)>(("k", "1"), 10));
    }
}
