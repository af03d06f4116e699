using System.Globalization;
using DotNext.Net.Cluster.Consensus.Raft;
using Quorate.Bench.Load;

namespace Quorate.Bench.Peers.RaftLibrary;

/// <summary>Three processes that are a cluster by DotNext.Net.Cluster.</summary>
/// <param name="synced">Whether followers answer only for what their disks have (<see cref="SyncedLog"/>).</param>
internal sealed class LibraryCluster(Workspace workspace, bool synced) : IFailoverPeer
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(60);
    private static readonly string[] Names = ["d1", "d2", "d3"];

    // Where members talk to each other, then where clients do.
    private readonly int[] _ports = FreePort.Next(6);

    // Those that run.
    private readonly Dictionary<string, ChildProcess> _nodes = [];

    public string Name { get; } = $"DotNext.Net.Cluster {typeof(RaftCluster).Assembly.GetName().Version?.ToString(3)}{(synced ? "" : ", followers unsynced")}";

    public async Task StartAsync(CancellationToken cancel)
    {
        foreach (var node in Names)
        {
            Start(node);
        }

        await Wait.UntilAsync($"{Name} has a leader and three members", StartLimit, async attempt =>
        {
            var answers = await Task.WhenAll(Names.Select(node => AskAsync(node, attempt)));
            return answers.Count(answer => answer.Leads) == 1 && answers.All(answer => answer.Term == answers[0].Term);
        }, cancel);
    }

    public async Task<Leadership> LeaderAsync(CancellationToken cancel)
    {
        Leadership leadership = default;
        await Wait.UntilAsync($"{Name} has a leader", StartLimit, async attempt =>
        {
            foreach (var node in _nodes.Keys)
            {
                if (await AskAsync(node, attempt) is { Leads: true } answer)
                {
                    leadership = new Leadership(node, answer.Term);
                    return true;
                }
            }

            return false;
        }, cancel);
        return leadership;
    }

    public IReadOnlyList<Func<CancellationToken, Task<bool>>> WritersWithout(string node) => [.. Names.Where(other => other != node).Select(other => (Func<CancellationToken, Task<bool>>)(async cancel =>
    {
        using var connection = await ConnectAsync(other, cancel);
        return (await connection.WriteAsync(cancel)).Written;
    }))];

    public void Freeze(string node) => _nodes[node].Freeze();

    public void Kill(string node)
    {
        _nodes.Remove(node, out var process);
        process!.Dispose();
    }

    public async Task RestartAsync(string node, CancellationToken cancel)
    {
        var target = await WritesAsync(cancel);
        Start(node);
        await Wait.UntilAsync($"{node} has caught up", StartLimit, async attempt => (await AskAsync(node, attempt)).Writes >= target, cancel);
    }

    /// <summary>Writes that the leader has applied.</summary>
    public async Task<long> WritesAsync(CancellationToken cancel) => (await AskAsync((await LeaderAsync(cancel)).Node, cancel)).Writes;

    /// <summary>Callers with a connection each to the leader.</summary>
    public async Task<LoadResult> RunWritesAsync(int callers, TimeSpan duration, CancellationToken cancel)
    {
        var leader = (await LeaderAsync(cancel)).Node;
        var connections = await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => ConnectAsync(leader, cancel)));
        try
        {
            return await Callers.RunAsync(callers, duration, async caller =>
            {
                if (!(await connections[caller].WriteAsync(cancel)).Written)
                {
                    await Wait.UntilAsync("the next leader takes a write", StartLimit, attempt => BeginAnewAsync(caller, attempt), cancel);
                }
            }, cancel);
        }
        finally
        {
            Array.ForEach(connections, connection => connection.Dispose());
        }

        async Task<bool> BeginAnewAsync(int caller, CancellationToken attempt)
        {
            var next = await ConnectAsync((await LeaderAsync(attempt)).Node, attempt);
            connections[caller].Dispose();
            connections[caller] = next;
            return (await next.WriteAsync(attempt)).Written;
        }
    }

    public ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Values)
        {
            node.Dispose();
        }

        return ValueTask.CompletedTask;
    }

    private Task<LibraryConnection> ConnectAsync(string node, CancellationToken cancel) => LibraryConnection.ConnectAsync(_ports[3 + Array.IndexOf(Names, node)], cancel);

    private async Task<LibraryAnswer> AskAsync(string node, CancellationToken cancel)
    {
        _nodes[node].EnsureRuns();
        using var connection = await ConnectAsync(node, cancel);
        return await connection.AskAsync(cancel);
    }

    private void Start(string node)
    {
        var (number, folder) = (Array.IndexOf(Names, node), workspace.Folder($"{(synced ? "synced" : "unsynced")}-{node}"));
        _nodes[node] = new ChildProcess(
            node, workspace.Executable("bench", "Quorate.Bench"), folder,
            LibraryNode.Verb, Text(_ports[number]), Text(_ports[3 + number]), string.Join(',', _ports.Take(3).Select(Text)), folder, synced ? LibraryNode.Synced : "");

        static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
    }
}
