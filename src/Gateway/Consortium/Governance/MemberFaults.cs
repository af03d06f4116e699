using Quorate.Byzantine;
using Quorate.Server.Cluster.FaultInjection;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Fault injection for members that share this process.</summary>
internal sealed class MemberFaults(ConsortiumHost host, ChangeFeed feed) : IFaultInjector, IMisbehaviorInjector
{
    private readonly LocalConsortium _members = host.Local!;
    private readonly SemaphoreSlim _turn = new(1);

    /// <returns>Null if the member behaves correctly, or runs elsewhere.</returns>
    public static string? FaultOf(LocalConsortium members, string name) =>
        !members.Names.Contains(name) ? null
        : members.IsStopped(name) ? InjectedFaults.Stopped
        : members.Find(name)?.Misbehavior switch
        {
            null or Misbehavior.None => null,
            Misbehavior.Isolate => InjectedFaults.Isolated,
            var other => JsonNamingPolicy.SnakeCaseLower.ConvertName(other.Value.ToString()),
        };

    public Task<NodeFault?> StopAsync(string id, string? reason, CancellationToken cancel) =>
        ActAsync(id, fault => fault != InjectedFaults.Stopped, () => _members.StopAsync(id), "stopped", Notice.Warning, reason);

    public Task<NodeFault?> StartAsync(string id, string? reason, CancellationToken cancel) =>
        ActAsync(id, fault => fault == InjectedFaults.Stopped, () => _members.StartAsync(id), "started", Notice.Info, reason);

    public Task<NodeFault?> IsolateAsync(string id, string? reason, CancellationToken cancel) => ActAsync(
        id, fault => fault is not (InjectedFaults.Stopped or InjectedFaults.Isolated), () => Set(id, Misbehavior.Isolate), "isolated", Notice.Warning, reason);

    public Task<NodeFault?> HealAsync(string id, string? reason, CancellationToken cancel) =>
        ActAsync(id, fault => fault is not (null or InjectedFaults.Stopped), () => _members.StartAsync(id), "healed", Notice.Info, reason);

    public async Task<MemberFault?> MisbehaveAsync(string id, string behavior, string? reason)
    {
        var kind = Enum.Parse<Misbehavior>(behavior.Replace("_", "", StringComparison.Ordinal), ignoreCase: true);
        if (kind == Misbehavior.Diverge && id == _members.Names[0])
        {
            throw new InvalidArgumentException("id", $"'{id}' serves this API, which would stop with it. Let another member diverge.");
        }

        if (kind == Misbehavior.Equivocate && id == _members.Names[0] && _members.Genesis.Stake is not null)
        {
            throw new InvalidArgumentException("id", $"'{id}' serves this API, and would be slashed and removed permanently. Let another member sign twice.");
        }

        var node = await ActAsync(
            id,
            fault => fault == InjectedFaults.Stopped ? throw new InvalidArgumentException("id", $"'{id}' is stopped. Start it first.") : fault != behavior,
            () => Set(id, kind),
            "misbehaving",
            Notice.Warning,
            reason,
            behavior);
        return node is null ? null : new MemberFault(id, behavior);
    }

    /// <summary>This mode has one region, and the route rejects a link from a region to itself.</summary>
    public LinkFault SetLink(string from, string to, bool cut, string? reason) => throw new NotSupportedException();

    private Task Set(string id, Misbehavior misbehavior)
    {
        _members.Find(id)!.Misbehavior = misbehavior;
        return Task.CompletedTask;
    }

    private async Task<NodeFault?> ActAsync(
        string id, Func<string?, bool> isNeeded, Func<Task> act, string what, string severity, string? reason, string? behavior = null)
    {
        if (!_members.Names.Contains(id))
        {
            return null;
        }

        await _turn.WaitAsync();
        try
        {
            if (isNeeded(FaultOf(_members, id)))
            {
                await act();
                var message = CodedMessage.Of($"node.{what}", ("node", id), ("behavior", behavior), ("reason", reason));
                feed.Report(DateTimeOffset.UtcNow, new Notice($"system.node.{what}", severity, id, message));
            }

            return new NodeFault(id, FaultOf(_members, id) is (InjectedFaults.Stopped or InjectedFaults.Isolated) and var state ? state : "running");
        }
        finally
        {
            _turn.Release();
        }
    }
}
