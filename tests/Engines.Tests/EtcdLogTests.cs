using Quorate.Logs.Connections;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Tests;

[Trait("Category", "Slow")]
public sealed class EtcdLogTests : EngineContract
{
    private LocalEtcd _etcd = null!;
    private string _credentials = "";

    public override async Task InitializeAsync() => _etcd = await LocalEtcd.StartAsync(3);

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [EtcdFact]
    public async Task Gateway_WithRightsOnItsPrefixAlone_Runs_AlsoOnACompactedHistory()
    {
        await (await GatewayAsync()).PutAsync("a", "1");
        await _etcd.SayAsync($"compact {await Lines[0].LastAsync(default)}");
        await _etcd.EnableAuthAsync(DocumentedPermissions.LogBackends, "Run on the default prefix");

        _credentials = LocalEtcd.Credentials;
        Assert.Equal("1", await (await GatewayAsync()).GetAsync("a"));
    }

    [EtcdFact]
    public async Task Prepare_WithoutFsyncOrBesideKubernetes_NamesTheSettings()
    {
        await using var careless = await LocalEtcd.StartAsync(1, "--unsafe-no-fsync");
        await careless.SayAsync("put /registry/namespaces/default x");
        using var engine = new EtcdEngine(ConnectionString.Parse($"etcd://{careless.Hosts}"));

        Assert.Collection(await engine.PrepareAsync(default), first => Assert.Contains("--quota-backend-bytes", first), second => Assert.Contains("--unsafe-no-fsync", second));
    }

    [EtcdFact]
    public async Task History_OfACrowdedEtcd_IsCompactedOnlyOnRequest_AndIsOtherwiseReported()
    {
        using var plain = new EtcdEngine(ConnectionString.Parse($"etcd://{_etcd.Hosts}")) { CrowdedBytes = 1 };
        using var told = new EtcdEngine(ConnectionString.Parse($"etcd://{_etcd.Hosts}?compact=true")) { CrowdedBytes = 1 };
        await _etcd.SayAsync("put foreign first");
        var revision = await plain.Commands.AppendAsync([1], default);
        await _etcd.SayAsync("put foreign second");
        var read = $"get foreign --rev={revision}";

        await plain.Commands.TrimAsync(await plain.Commands.AppendAsync([2], default), default);
        Assert.Contains("first", await _etcd.SayAsync(read));
        Assert.Contains("--auto-compaction-retention", (await plain.CheckAsync(default)).Growth);

        await told.Commands.TrimAsync(await told.Commands.AppendAsync([3], default), default);
        var gone = await Assert.ThrowsAsync<InvalidOperationException>(() => _etcd.SayAsync(read));
        Assert.Contains("compacted", gone.Message);
        Assert.Null((await told.CheckAsync(default)).Growth);
    }

    protected override ILogEngine Open() => new EtcdEngine(ConnectionString.Parse($"etcd://{_credentials}{_etcd.Hosts}?compact=true"));

    protected override async Task DisturbAsync(Func<Task> progress)
    {
        await base.DisturbAsync(progress);
        await _etcd.Members[0].SlowDownAsync(progress());
        _etcd.Members[0].Pause();
        await progress();
        _etcd.Members[0].Continue();
        foreach (var member in _etcd.Members[1..])
        {
            await progress();
            member.Kill();
            await progress();
            await member.StartAgainAsync();
        }
    }

    protected override async Task OutageAsync(Func<Task> meanwhile)
    {
        Array.ForEach(_etcd.Members, member => member.Kill());
        await meanwhile();
        await Task.WhenAll(_etcd.Members.Select(member => member.StartAgainAsync()));
    }
}
