using Quorate.Contracts;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Logs.Logs;

namespace Quorate.Logs.Links;

// The link over an IBlockEngine. The engine calls the methods that change or freeze the state only between two blocks.
public sealed partial class LogLink
{
    public ILogEngine Engine => _engine;

    /// <summary>Whether this process's records are being committed.</summary>
    public bool IsUp => _isUp;

    /// <summary>Starts an empty mirror with the first entries of a cluster.</summary>
    public void Found(GenesisState genesis)
    {
        var (log, entries) = (new Sequencer(), new List<Entry>());
        log.Found(genesis, entries);
        WithPeer(peer => peer.Restore(log, BootClock.Now));
        Events.OnEntries(this, entries);
    }

    /// <summary>Continues from a snapshot that is ahead of the mirror.</summary>
    public void Restore(Sequencer log, ClusterState state)
    {
        WithPeer(peer => peer.Restore(log, BootClock.Now));
        Events.OnState(this, state);
    }

    public (byte[] Sequencer, FrozenState State) Freeze() => (WithPeer(peer => peer.Log.Encode()), Cluster.Peek(state => state.Freeze()));

    /// <param name="member">The member that owns this process's key. Null stops writing.</param>
    public void WriteAs(string? member)
    {
        if (member is not null)
        {
            WithPeer(peer => peer.Member = member);
            Cluster.Member = member;
        }

        _mayWrite = member is not null;
        if (!_mayWrite && _isUp)
        {
            SetUp(false);
        }

        _work.Beat();
    }

    /// <summary>Stops writing and discards the mirror.</summary>
    public void Halt()
    {
        WriteAs(null);
        Cluster.Discard();
    }

    private async Task ReadBlocksAsync(IBlockEngine engine, CancellationToken cancel)
    {
        await foreach (var block in engine.Commands.ReadAsync(0, cancel))
        {
            try
            {
                var roster = Cluster.Peek(state => state.Consortium.Roster);
                foreach (var record in block)
                {
                    Take(record, roster);
                }
            }
            catch (Exception error)
            {
                engine.OnApplyFailed(error);
            }
        }
    }

    private void Take(LogRecord record, Roster roster)
    {
        _entries.Clear();
        var own = record.Member is { } member ? WithPeer(peer => Measured(peer.Read(record.Data, member, roster, BootClock.Now, _entries))) : null;
        if (_entries.Count > 0)
        {
            Events.OnEntries(this, _entries);
        }

        if (own is not null)
        {
            Confirm(own);
        }
    }
}
