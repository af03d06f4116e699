using System.Globalization;
using System.Net;
using Quorate.Bench.Load;
using Quorate.Bench.Load.Clients;

namespace Quorate.Bench.Peers;

/// <summary>Three etcd processes with default settings. Load goes straight to the leader, the shortest way there is.</summary>
internal sealed class EtcdCluster : IPeer, INetworkPeer
{
    private const int BufferReleases = 3;

    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);

    /// <summary>etcd commits its backend every 100 ms.</summary>
    private static readonly TimeSpan BackendCommit = TimeSpan.FromMilliseconds(300);

    private readonly Workspace _workspace;
    private readonly Member[] _members;
    private readonly string _initialCluster;

    /// <param name="prefix">Of the folders, where there are several clusters.</param>
    public EtcdCluster(Workspace workspace, string prefix = "", TestNetwork? network = null)
    {
        _workspace = workspace;
        Network = network;
        var ports = FreePort.Next(6);
        _members = [.. Enumerable.Range(0, 3).Select(i =>
            new Member($"{prefix}e{i + 1}", new Host(network, i + 1), ports[2 * i], ports[(2 * i) + 1]))];
        _initialCluster = string.Join(',', _members.Select(member => $"{member.Name}={member.PeerUrl}"));
    }

    public string Name => "etcd";

    public IReadOnlyList<PeerProcess> Processes => [.. _members.Select(member => new PeerProcess(member.Name, member.Process!.Id, true))];

    public TestNetwork? Network { get; }

    public KeyRing Keys { get; init; } = new();

    public async Task StartAsync(CancellationToken cancel)
    {
        foreach (var member in _members)
        {
            Start(member);
        }

        foreach (var member in _members)
        {
            await AwaitAsync(member, status => status.Leader != 0, "has found a leader", cancel);
        }
    }

    public async Task<IReadOnlyList<LoadClient>> ConnectAsync(Workload workload, int connections, CancellationToken cancel)
    {
        var leader = IPEndPoint.Parse((await LeadingAsync(cancel)).Api.Address.Authority);
        return [.. Enumerable.Range(0, connections).Select(_ => new EtcdKeyClient(leader, workload, Keys))];
    }

    /// <summary>
    /// Shrinks the read buffers that earlier writes have enlarged. etcd 3.4 copies them at full capacity for each read transaction, and frees a buffer only
    /// at a commit that did not use it. A lease grant causes such a commit, unless writes to keys are still pending.
    /// </summary>
    public async Task ReleaseBuffersAsync(CancellationToken cancel)
    {
        var leader = await LeaderApiAsync(cancel);
        for (var i = 0; i < BufferReleases; i++)
        {
            await leader.GrantLeaseAsync(TimeSpan.FromHours(1), cancel);
            await Task.Delay(BackendCommit, cancel);
        }
    }

    public async Task<Usage> UsageAsync(CancellationToken cancel)
    {
        const string Counter = "go_memstats_alloc_bytes_total ";
        using var http = new HttpClient();
        var allocated = 0.0;
        foreach (var member in _members)
        {
            var lines = (await http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics"), cancel)).Split('\n');
            allocated += double.Parse(lines.Single(line => line.StartsWith(Counter, StringComparison.Ordinal))[Counter.Length..], CultureInfo.InvariantCulture);
        }

        return new Usage(Usage.CpuSecondsOf(Processes), allocated, 0);
    }

    /// <summary>The API of the member that leads now.</summary>
    public async Task<EtcdApi> LeaderApiAsync(CancellationToken cancel) => (await LeadingAsync(cancel)).Api;

    public async Task<long> VersionAsync(string key, CancellationToken cancel)
    {
        var leader = await LeadingAsync(cancel);
        return await leader.Api.GetAsync(key, cancel) is { } item ? item.Version : 0;
    }

    public async Task<Leadership> LeaderAsync(CancellationToken cancel)
    {
        var leader = await LeadingAsync(cancel);
        return new Leadership(leader.Name, (await leader.Api.StatusAsync(cancel)).Term);
    }

    public IReadOnlyList<Func<CancellationToken, Task<bool>>> WritersWithout(string node)
    {
        var body = EtcdApi.Put("failover");
        return
        [
            .. _members.Where(member => member.Name != node).Select(member => (Func<CancellationToken, Task<bool>>)(async cancel =>
            {
                await member.Api.CallAsync(EtcdApi.PutPath, body, cancel);
                return true;
            })),
        ];
    }

    public Host HostOf(string node) => Find(node).Host;

    public void Kill(string node) => Find(node).Process!.Kill();

    public void Freeze(string node) => Find(node).Process!.Freeze();

    public async Task RestartAsync(string node, CancellationToken cancel)
    {
        var member = Find(node);
        member.Process!.Dispose();
        Start(member);
        var target = (await (await LeadingAsync(cancel)).Api.StatusAsync(cancel)).AppliedIndex;
        await AwaitAsync(member, status => status.Leader != 0 && status.AppliedIndex >= target, "has caught up", cancel);
    }

    public ValueTask DisposeAsync()
    {
        foreach (var member in _members)
        {
            member.Process?.Dispose();
            member.Api.Dispose();
        }

        return ValueTask.CompletedTask;
    }

    private void Start(Member member)
    {
        var folder = _workspace.Folder(member.Name);
        member.Process = member.Host.Start(member.Name, "etcd", folder, new Dictionary<string, string>(),
        [
            "--name", member.Name,
            "--data-dir", Path.Combine(folder, "data"),
            "--listen-client-urls", member.ClientUrl,
            "--advertise-client-urls", member.ClientUrl,
            "--listen-peer-urls", member.PeerUrl,
            "--initial-advertise-peer-urls", member.PeerUrl,
            "--initial-cluster", _initialCluster,
        ]);
    }

    private static Task AwaitAsync(Member member, Func<EtcdStatus, bool> holds, string what, CancellationToken cancel) =>
        Wait.UntilAsync($"{member.Name} {what}", StartLimit, async attempt =>
        {
            member.Process!.EnsureRuns();
            return holds(await member.Api.StatusAsync(attempt));
        }, cancel);

    /// <summary>The member that says of itself that it leads, in the highest term.</summary>
    private async Task<Member> LeadingAsync(CancellationToken cancel)
    {
        Member? leading = null;
        await Wait.UntilAsync("etcd has a leader", StartLimit, async attempt =>
        {
            long term = 0;
            foreach (var member in _members)
            {
                if (await TryStatusAsync(member, attempt) is { } status && status.Leader == status.Member && status.Term > term)
                {
                    (leading, term) = (member, status.Term);
                }
            }

            return leading is not null;
        }, cancel);
        return leading!;
    }

    private static async Task<EtcdStatus?> TryStatusAsync(Member member, CancellationToken cancel)
    {
        try
        {
            return await member.Api.StatusAsync(cancel);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private Member Find(string name) => _members.Single(member => member.Name == name);

    private sealed class Member(string name, Host host, int clientPort, int peerPort)
    {
        public string Name { get; } = name;

        public Host Host { get; } = host;

        public string ClientUrl { get; } = $"http://127.0.0.1:{clientPort}";

        public string PeerUrl { get; } = $"http://{host.Address}:{peerPort}";

        public EtcdApi Api { get; } = new(new Uri($"http://127.0.0.1:{clientPort}"), host);

        public ChildProcess? Process { get; set; }
    }
}
