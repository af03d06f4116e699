using Quorate.Core.Raft;
using Quorate.Core.StateMachine;
using Quorate.Node.Access;
using Quorate.Node.Hosting;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Links to real nodes that withhold the entries after an index, as if the gateway were still reading the log.</summary>
internal sealed class FakeSlowLinks
{
    private long _last = long.MaxValue;

    public IReadOnlyList<INodeLink> To(ClusterFixture cluster) => [.. cluster.Nodes.Select(node => new Link(this, new InProcessNodeLink(node)))];

    public void StopAfter(long index) => Volatile.Write(ref _last, index);

    public void Resume(ClusterClient client)
    {
        StopAfter(long.MaxValue);
        client.Leader?.Link.Follow(client.AppliedIndex);
    }

    private sealed class Link(FakeSlowLinks owner, INodeLink inner) : INodeLink, ILinkEvents
    {
        private ILinkEvents _events = null!;

        public NodeId Id => inner.Id;

        public string Address => inner.Address;

        public NodeStatus? Status => inner.Status;

        public void OnEntries(INodeLink link, IReadOnlyList<Entry> entries) =>
            _events.OnEntries(this, [.. entries.Where(entry => entry.Index.Value <= Volatile.Read(ref owner._last))]);

        public void Attach(ILinkEvents events)
        {
            _events = events;
            inner.Attach(this);
        }

        public void Flush(bool crowded = false) => inner.Flush(crowded);

        public void Propose(Term term, ReadOnlyMemory<byte> command, long number) => inner.Propose(term, command, number);

        public void ReadIndex(long number) => inner.ReadIndex(number);

        public void Follow(LogIndex after) => inner.Follow(after);

        public void Unfollow() => inner.Unfollow();

        public Task<bool> TransferLeadershipAsync(NodeId target, CancellationToken cancel) => inner.TransferLeadershipAsync(target, cancel);

        public Task CampaignAsync(CancellationToken cancel) => inner.CampaignAsync(cancel);

        public ValueTask DisposeAsync() => inner.DisposeAsync();

        public void OnState(INodeLink link, ClusterState state) => _events.OnState(this, state);

        public void OnRefused(INodeLink link, long number, ProposeStatus status) => _events.OnRefused(this, number, status);

        public void OnReadIndex(INodeLink link, long number, LogIndex? index) => _events.OnReadIndex(this, number, index);

        public void OnStatus(INodeLink link, NodeStatus status) => _events.OnStatus(this, status);

        public void OnDown(INodeLink link) => _events.OnDown(this);
    }
}
