using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Views;
using Quorate.Node.Access;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>What a gateway does with records and files that it cannot read.</summary>
[Trait("Category", "Slow")]
public sealed class IncidentStorageTests : IAsyncLifetime
{
    private ClusterFixture _cluster = null!;

    public async Task InitializeAsync() => _cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1", "--Archive:Enabled=false");

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task File_GetsEventsAtOnce_AndMeasurementsLater()
    {
        await IncidentTests.StopIncidentWritersAsync(_cluster);
        var store = _cluster.Service<IncidentStore>();
        var path = Path.Combine(_cluster.Service<ClusterOptions>().DataDirectory, "incidents.json");
        var alert = new IncidentAlert(IncidentModelTests.Alert("a1", ProblemKinds.DeadLetters, "mail"));

        Assert.Contains("mail", await MergeAsync(alert));
        Assert.DoesNotContain("first-errors", await MergeAsync(alert with { Errors = new(1, null, "first-errors") }));
        var acknowledged = alert with { View = alert.View with { AcknowledgedBy = "operator-ann" } };
        Assert.Contains("operator-ann", await MergeAsync(acknowledged));
        Assert.DoesNotContain("later-errors", await MergeAsync(alert with { Errors = new(2, null, "later-errors") }));

        store.Dispose();
        Assert.Contains("later-errors", await File.ReadAllTextAsync(path));

        Task<string> MergeAsync(IncidentAlert version)
        {
            store.Merge(new Incident("a1", [version]));
            store.SaveIfDue();
            return File.ReadAllTextAsync(path);
        }
    }

    [Fact]
    public async Task UnreadableRecord_IsLoggedOnce_AndNeitherDeletedNorReplaced()
    {
        var (store, log) = (_cluster.Service<IncidentStore>(), new FakeLogger<IncidentReplicator>());
        var records = new Dictionary<string, string>
        {
            ["b1"] = """{"format":2}""",
            ["b2"] = "[2]",
            ["b3"] = Encoding.UTF8.GetString(IncidentStore.JsonOf(Resolved("b3") with { Notes = [null!] })),
        };
        foreach (var (id, json) in records)
        {
            await PutAsync($"incident/{id}", json);
        }

        using var replicator =
            new IncidentReplicator(store, _cluster.Service<RegionSet>(), _cluster.Service<MonitoringFaults>(), log);
        await replicator.StartAsync(default);
        await Eventually.HoldsAsync(() => log.Events.Count >= records.Count);
        store.Merge(Resolved("b2"));

        // The second incident is replicated in a later round than the first, so one round has run to its end.
        foreach (var id in (string[])["c1", "c2"])
        {
            store.Merge(Resolved(id));
            await Eventually.HoldsAsync(() => store.Find(id)!.IsReplicated);
        }

        await replicator.StopAsync(default);
        Assert.All(records, record => Assert.Equal(
            record.Value, _cluster.Cluster.Peek(state => Encoding.UTF8.GetString(state.GatewayRecords.Get($"incident/{record.Key}")!.Value.Span))));
        Assert.False(store.Find("b2")!.IsReplicated);
        Assert.Equal([3386, 3386, 3386], log.Events);
    }

    [Fact]
    public async Task CorruptCaches_AreLogged_AndRewrittenFromTheState()
    {
        var (regions, viewLog, channelLog) = (_cluster.Service<RegionSet>(), new FakeLogger<SavedViewStore>(), new FakeLogger<ChannelStore>());
        var (viewFile, channelFile) = (FileOf("views.json"), FileOf("channels.json"));
        (await _cluster.Api.PutAsync($"{Routes.SavedViews}/shop", """{"prefixes":["orders/"]}""")).Ok();
        (await _cluster.Api.PutAsync(Routes.AlertChannel("hook"), $$"""{"kind":"webhook","address":"{{_cluster.Address}}hook"}""")).Ok();
        await Eventually.HoldsAsync(() => File.Exists(viewFile) && File.Exists(channelFile));
        await File.WriteAllTextAsync(viewFile, "[{}]");
        await File.WriteAllTextAsync(channelFile, """{"hook":null}""");

        var views = new SavedViewStore(regions, viewLog);
        var channels = new ChannelStore(_cluster.Service<AlertChannels>(), regions, _cluster.Service<IDataProtectionProvider>(), channelLog);

        Assert.Same(views.All, views.All);
        Assert.Equal("orders/", Assert.Single(views.Get("shop").Definition.Prefixes));
        Assert.Single(channels.Refresh().All);
        Assert.Equal([3387, 3388], viewLog.Events.Concat(channelLog.Events));
        Assert.Contains("orders/", SharedFile.ReadAllText(viewFile));

        // Version 0.2.0 reads the channels with the default options.
        Assert.Equal("webhook", JsonSerializer.Deserialize<Dictionary<string, StoredChannel>>(SharedFile.ReadAllText(channelFile))!["hook"].Kind);

        string FileOf(string name) => Path.Combine(regions.First.Options.DataDirectory, name);
    }

    private static Incident Resolved(string id) =>
        new(id, [new(IncidentModelTests.Alert(id, ProblemKinds.DeadLetters, id) with { State = AlertStates.Resolved, ResolvedAt = DateTimeOffset.UtcNow })]);

    private async Task PutAsync(string name, string json) =>
        await _cluster.Cluster.ExecuteAsync(new GatewayRecordPut(name, Encoding.UTF8.GetBytes(json), -1), WriteOptions.None, default);

    private sealed class FakeLogger<T> : ILogger<T>
    {
        public ConcurrentQueue<int> Events { get; } = [];

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Events.Enqueue(eventId.Id);
    }
}
