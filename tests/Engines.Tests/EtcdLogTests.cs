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
