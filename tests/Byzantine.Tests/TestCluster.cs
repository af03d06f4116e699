using System.Text.Json;
using Quorate.Byzantine.Storage;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Logs.Links;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Founding;

[assembly: CollectionBehavior(DisableTestParallelization = true)]

namespace Quorate.Byzantine.Tests;

/// <summary>Real members on real disks and loopback sockets. The members a, b, c and d are in the genesis, and a has the further gateway a2.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    public static readonly string[] Initial = ["a", "b", "c", "d"];

    private readonly TempDirectory _root = new();
    private readonly Dictionary<string, ByzantineMember> _running = [];
    private readonly Func<MemberOptions, MemberOptions> _configure;

    private TestCluster(Func<MemberOptions, MemberOptions> configure)
    {
        _configure = configure;
        var members = Initial.Select(name => new GenesisMember(name, $"org-{name}", KeyOf(name)) { GatewayKeys = name == "a" ? [KeyOf("a2")] : [] });
        Genesis = new Genesis("test", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), members);
    }

    public static IVerifier Verifier { get; } = new Ed25519(PeerKey.Generate());

    public Genesis Genesis { get; set; }

    public ByzantineMember this[string name] => _running[name];

    public static async Task<TestCluster> StartAsync(Func<MemberOptions, MemberOptions>? configure = null)
    {
        var cluster = new TestCluster(configure ?? (options => options));
        Array.ForEach(Initial, name => cluster.Start(name));
        await cluster.UntilHealthyAsync();
        return cluster;
    }

    /// <summary>Keeps no blocks behind a snapshot.</summary>
    public static MemberOptions Trimming(MemberOptions options) => options with { RetainedBytes = 0 };

    public static async Task UntilAsync(Func<bool> condition, IEnumerable<ByzantineMember> members)
    {
        try
        {
            await Eventually.HoldsAsync(condition);
        }
        catch (Xunit.Sdk.TrueException)
        {
            Assert.Fail("The condition did not hold.\n" + string.Join('\n', members.Select(each => $"{each.Status} {string.Join(' ', each.Status.Members)}")));
        }
    }

    public static KvPut Put(string key, string value = "v") => new(key, null, null, JsonSerializer.SerializeToUtf8Bytes(value));

    public string PathOf(string name, string file = "") => Path.Combine(_root.Path, name, file);

    public string KeyOf(string name) => MemberDirectory.Initialize(PathOf(name));

    /// <summary>Starts a process on a new port, with the address of one running process.</summary>
    public ByzantineMember Start(string name, string? bootstrap = null) => _running[name] = ByzantineMember.Start(Genesis, _configure(new(PathOf(name))
    {
        BootstrapNodes = [.. (bootstrap is null ? _running.Values.FirstOrDefault() : _running[bootstrap])?.Addresses ?? []],
        DiscoveryInterval = TimeSpan.FromMilliseconds(500),
        Link = new LogLinkOptions(name) { Timeout = Eventually.Deadline },
        KeepsAddresses = false,
    }));

    public async Task StopAsync(params string[] names)
    {
        foreach (var name in names)
        {
            await _running[name].DisposeAsync();
            _running.Remove(name);
        }
    }

    public Task UntilAsync(Func<bool> condition) => UntilAsync(condition, _running.Values);

    public Task UntilHealthyAsync() => UntilAsync(() => _running.Values.All(each => each.Status is { HasQuorum: true, FaultTolerance: 1 }));

    public Task<CommandResult> RunAsync(string name, Command command) => this[name].Cluster.ExecuteAsync(command, WriteOptions.None, CancellationToken.None);

    public async Task PutAsync(string name, string key, string value = "v") => Assert.IsType<CommandResult.KvWritten>(await RunAsync(name, Put(key, value)));

    public async Task<string?> GetAsync(string name, string key) =>
        await this[name].Cluster.ReadAsync(state => state.Kv.Get(key), CancellationToken.None) is { } item
            ? JsonSerializer.Deserialize<string>(item.Value.Span)
            : null;

    public async Task AgreeAsync(Command change, params string[] voters)
    {
        var votes = await Task.WhenAll(voters.Select(name => RunAsync(name, MotionPropose.Of(change, ttlMs: 600_000))));
        Assert.Contains(votes, vote => vote is ConsortiumResult.Voted { Status: MotionStatus.Passed });
    }

    public Task AdmitAsync(string name, string? keyOf = null, params string[] voters) => AgreeAsync(
        new MemberPut(new ConsortiumMember(name, $"org-{name}", 1, PeerId.Parse(KeyOf(keyOf ?? name)).ToKey().ToString(), [])),
        voters is [] ? ["a", "b", "c"] : voters);

    /// <summary>Has every running process take a snapshot, and trim all blocks up to the present one.</summary>
    public async Task TrimAsync()
    {
        // A file is trimmed only as a whole. The long value ends the current one.
        await PutAsync("a", "filler", new string('x', 20_000));
        var height = this["a"].Engine.NextHeight;
        var (lastMark, markedFrom) = (0L, 0L);
        while (_running.Values.Any(each => each.Status.OldestHeight < height))
        {
            var from = this["a"].Status.Height + 1;
            if (await RunAsync("a", new StateMark()) is CommandResult.StateMarked { Index: var mark } && mark != lastMark)
            {
                (lastMark, markedFrom) = (mark, from);
            }

            var later = this["a"].Engine.NextHeight + 8;
            await UntilAsync(() => _running.Values.All(each => each.Status.OldestHeight >= height) || this["a"].Status.Height > later);
            Assert.InRange(later, height, height + 1000);
        }

        // A snapshot that is still in progress would replace the files later.
        await UntilAsync(() => _running.Values.All(each => (each.Status.SnapshotHeight ?? 0) >= markedFrom));
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. _running.Keys]);
        _root.Dispose();
    }
}
