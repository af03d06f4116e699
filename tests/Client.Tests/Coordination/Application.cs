using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Client.Coordination;

namespace Quorate.Client.Tests.Coordination;

/// <summary>An application in one mode. Modes differ in their settings, and in what has to run beside them.</summary>
public abstract class Application : IAsyncLifetime
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("quorate-application-");

    public ServiceProvider Services { get; private set; } = null!;

    protected IAsyncDisposable? Beside { get; set; }

    public static ServiceProvider Start(params string[] settings)
    {
        var configuration = new ConfigurationBuilder().AddCommandLine(TestTiming.WithDefaults(settings)).Build();
        return new ServiceCollection().AddQuorate(configuration).BuildServiceProvider();
    }

    public virtual async Task InitializeAsync() => Services = Start([$"Cluster:DataDirectory={_data}", .. await SettingsAsync()]);

    public virtual async Task DisposeAsync()
    {
        await (Services?.DisposeAsync() ?? default);
        await (Beside?.DisposeAsync() ?? default);
        _data.Delete(recursive: true);
    }

    protected abstract Task<string[]> SettingsAsync();

    public sealed class SingleNode : Application
    {
        protected override Task<string[]> SettingsAsync() => Task.FromResult<string[]>(["Deployment:Mode=SingleNode", "Consensus:Algorithm=None"]);
    }

    public sealed class OwnNodes : Application
    {
        protected override Task<string[]> SettingsAsync() => Task.FromResult<string[]>(["Deployment:Mode=Cluster", "Consensus:Algorithm=Raft"]);
    }

    public sealed class Byzantine : Application
    {
        // xUnit starts a fixture even if all of its tests are skipped.
        public override Task InitializeAsync() => Needs.IsLinux ? base.InitializeAsync() : Task.CompletedTask;

        protected override Task<string[]> SettingsAsync() => Task.FromResult<string[]>(["Deployment:Mode=P2P", "Consensus:Algorithm=Byzantine"]);
    }

    /// <summary>Of its two gateways the first is dead.</summary>
    public sealed class Gateways : Application
    {
        protected override async Task<string[]> SettingsAsync()
        {
            var gateway = await ClusterFixture.StartAsync();
            Beside = gateway;
            return ["Deployment:Mode=Cluster", "Consensus:Algorithm=Raft", $"ConnectionStrings:Quorate=http://127.0.0.1:{FreePort.Next()},{gateway.Address}"];
        }
    }

    /// <summary>On etcd; where that is not installed, on librdkafka's own cluster.</summary>
    public sealed class Log : Application
    {
        private readonly MockKafka? _kafka = LocalServer.WhyMissing("etcd", "etcdctl") is null ? null : new();

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            _kafka?.Dispose();
        }

        protected override async Task<string[]> SettingsAsync()
        {
            var etcd = _kafka is null ? await LocalEtcd.StartAsync() : null;
            Beside = etcd;
            return ["Deployment:Mode=Cluster", "Consensus:Algorithm=Log", $"Cluster:Log={_kafka?.Log ?? $"etcd://{etcd!.Hosts}"}"];
        }
    }
}
