using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Options;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Nodes;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Cluster.Nodes;

/// <summary>
/// Changes of membership. What is wanted goes into the replicated state; the leader makes it so (<c>MembershipKeeper</c>), whoever that
/// is by then. In all-in-one mode this also starts and stops the nodes.
/// </summary>
public sealed class Members(ClusterClient cluster, ITopologySource topology, IServiceProvider services, TimeProvider time)
{
    private static readonly TimeSpan LeaveLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(20);

    private readonly EmbeddedCluster? _embedded = services.GetService<EmbeddedCluster>();

    public bool RunsNodesHere => _embedded is not null;

    /// <inheritdoc cref="EmbeddedRoster.IsAlias"/>
    internal bool IsAlias(string id) => _embedded?.IsAlias(id) is true;

    /// <summary>The members and those that are to become or stop being ones, by id.</summary>
    public IReadOnlyList<MemberView> List()
    {
        if (topology.Current is { Consortium: not null } current)
        {
            return [.. current.Nodes.Select(node => new MemberView(node.Id, node.Address, node.Region, MemberStates.Voter))];
        }

        var membership = Membership();
        var wanted = cluster.Peek(state => state.Nodes.All().ToDictionary(node => node.Id, StringComparer.Ordinal));
        var ids = membership.All().Select(node => node.Value).Union(wanted.Values.Where(node => !node.Retired).Select(node => node.Id));
        return [.. ids.Order(StringComparer.Ordinal).Select(id => View(id, membership, wanted.GetValueOrDefault(id)))];
    }

    public bool IsMember(string id) => Membership().Contains(new NodeId(id));

    /// <summary>What is known and wanted of a node; null when nothing is.</summary>
    public RegisteredNode? Find(string id) => cluster.Peek(state => state.Nodes.Get(id));

    /// <summary>Another member that listens at an address, by whatever name it is called there; null when there is none.</summary>
    public string? HolderOf(string address, string id)
    {
        var asked = Resolve(address);
        return asked is null ? null : List().FirstOrDefault(member => member.Id != id && asked.Equals(Resolve(member.Address)))?.Id;
    }

    /// <summary>What adding the node does to the quorum.</summary>
    public MemberChange PreviewAdd(string id, bool voter, bool dryRun)
    {
        var before = Membership();
        var node = new NodeId(id);
        var after = voter
            ? before with { Voters = [.. before.Voters.Append(node).Distinct().Order()] }
            : before with { Learners = [.. before.Learners.Append(node).Distinct().Order()] };
        return Change(id, before, after, healthyToo: node, dryRun);
    }

    /// <summary>What removing the node does to the quorum.</summary>
    public MemberChange PreviewRemove(string id, bool dryRun)
    {
        var before = Membership();
        var node = new NodeId(id);
        var after = new Membership(
            [.. before.Voters.Where(voter => voter != node)], [], [.. before.Learners.Where(learner => learner != node)]);
        return Change(id, before, after, healthyToo: null, dryRun);
    }

    /// <summary>Registers the node, started here first when it has no address.</summary>
    /// <exception cref="StartupException">The node could not be started here.</exception>
    public async Task<CommandResult> AddAsync(string id, string? address, string? region, bool voter, WriteOptions write, CancellationToken cancel)
    {
        if (address is null)
        {
            if (_embedded!.Find(id) is { IsRunning: false } or { Host.Status.LastIndex.Value: > 0 } && await cluster.ReadAsync(state => state.Nodes.Get(id), cancel) is { Retired: true } && HasLeft(id))
            {
                // It left at another gateway's request, or later than its removal waited, and takes no part any more. An empty one is that of an earlier attempt, and stays.
                await StopAsync(id);
            }

            address = _embedded.Add(id).Address;
            cluster.AddLink(_embedded.CreateLink(id));
        }

        return await cluster.ExecuteAsync(new NodeRegister(id, address, region ?? "local", voter), write, cancel);
    }

    /// <summary>Asks the cluster to let the node go.</summary>
    public Task<CommandResult> RetireAsync(string id, WriteOptions write, CancellationToken cancel) => cluster.ExecuteAsync(new NodeRetire(id), write, cancel);

    /// <summary>Waits until the cluster has let a retired node go; then it is stopped, if it runs here.</summary>
    /// <returns>Whether it has left within ten seconds; otherwise the leader goes on trying.</returns>
    public async Task<bool> RemoveAsync(string id, CancellationToken cancel)
    {
        var started = time.GetTimestamp();
        while (!HasLeft(id))
        {
            if (time.GetElapsedTime(started) > LeaveLimit)
            {
                return false;
            }

            await Task.Delay(Poll, cancel);
        }

        await StopAsync(id);
        return true;
    }

    /// <summary>Only a leader knows.</summary>
    private bool HasLeft(string id) => !IsMember(id) && cluster.Leader is not null;

    private async Task StopAsync(string id)
    {
        await cluster.RemoveLinkAsync(new NodeId(id));
        _embedded?.Remove(id);
    }

    private static IPEndPoint? Resolve(string address)
    {
        try
        {
            return Addresses.TryParse(address, lowestPort: 1, out var parsed) ? Addresses.Resolve(parsed) : null;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private Membership Membership()
    {
        var statuses = cluster.Links.Select(link => link.Status).OfType<Node.Hosting.NodeStatus>().ToArray();
        var newest = statuses.Where(status => status.Role == RaftRole.Leader).DefaultIfEmpty(statuses.MaxBy(status => status.Term.Value)).MaxBy(status => status?.Term.Value);
        return newest?.Membership ?? Core.Raft.Membership.Empty;
    }

    private MemberView View(string id, Membership membership, RegisteredNode? wanted)
    {
        var node = new NodeId(id);
        var link = cluster.Links.FirstOrDefault(link => link.Id == node);
        var state = wanted is { Retired: true } ? MemberStates.Leaving
            : membership.IsVoter(node) ? MemberStates.Voter
            : wanted is { Voter: true } ? MemberStates.Joining
            : MemberStates.Learner;
        var region = topology.Current.Nodes.FirstOrDefault(view => view.Id == id)?.Region ?? wanted?.Region ?? "local";
        return new MemberView(id, link?.Address ?? wanted?.Address ?? "", region, state);
    }

    private MemberChange Change(string id, Membership before, Membership after, NodeId? healthyToo, bool dryRun)
    {
        var current = topology.Current;
        var outlook = QuorumOutlook.Of(current);
        if (healthyToo is { } joining && !before.IsVoter(joining))
        {
            outlook = outlook with { Able = [.. outlook.Able, joining.Value] };
        }

        // A voter whose data directory is lost still counts towards the majority, until a learner has replaced it.
        var replaced = current.Nodes.Where(node => node.Voter && before.Learners.Contains(new NodeId(node.Id))).ToList();
        var from = Quorum(before, outlook, replaced.Count);
        var to = Quorum(after, outlook, replaced.Count(node => node.Id != id));
        var warnings = Warnings(id, from, to).ToList();
        return new MemberChange(id, dryRun, from, to, warnings.ConvertAll(warning => warning.ToEnglish())) { CodedWarnings = warnings };
    }

    private static QuorumView Quorum(Membership membership, QuorumOutlook outlook, int replacedVoters)
    {
        var voters = membership.Voters.Select(node => node.Value).ToList();
        var majority = ((voters.Count + replacedVoters) / 2) + 1;
        var remaining = outlook.Able.Except(voters).Aggregate(outlook, (rest, node) => rest.Without(node));
        return new QuorumView(
            voters, [.. membership.Learners.Select(node => node.Value)], majority,
            (remaining with { Needed = majority }).Margin);
    }

    private IEnumerable<CodedMessage> Warnings(string id, QuorumView before, QuorumView after)
    {
        if (after.Voters.Count == 0)
        {
            yield return CodedMessage.Of("membership.last_voter", ("node", id));
            yield break;
        }

        if (after.FaultTolerance < 0)
        {
            yield return CodedMessage.Of("membership.quorum_lost", ("majority", after.Majority), ("voters", after.Voters.Count));
        }
        else if (after.FaultTolerance < before.FaultTolerance)
        {
            yield return after.FaultTolerance == 0
                ? CodedMessage.Of("membership.no_tolerance")
                : CodedMessage.Of("membership.less_tolerance", ("before", before.FaultTolerance), ("after", after.FaultTolerance));
        }

        if (after.Voters.Count != before.Voters.Count && after.Voters.Count % 2 == 0)
        {
            yield return CodedMessage.Of("membership.even_voters", ("voters", after.Voters.Count), ("fewer", after.Voters.Count - 1));
        }

        if (topology.Current.Leader == id)
        {
            yield return CodedMessage.Of("membership.leader_leaves", ("node", id));
        }
    }
}
