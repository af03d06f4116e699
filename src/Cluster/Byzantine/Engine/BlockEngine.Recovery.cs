using Quorate.Byzantine.Storage;
using Quorate.Node.Storage;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Engine;

// Starting from the disk, catching up from a peer's snapshot, and halting.
internal sealed partial class BlockEngine
{
    /// <summary>A new member prefers a snapshot that saves it at least this many blocks. An existing one replays, and keeps its receipts.</summary>
    private const int MinSkippedBlocks = 256;
    private const int MaxLocateAttempts = 20;

    private static readonly TimeSpan FetchPause = TimeSpan.FromMilliseconds(250);

    private Task _fetching = Task.CompletedTask;
    private volatile string? _fetchFailure;
    private int _fetchTurn;
    private bool _isNew;
    private bool _hasStarted;
    private bool _hasReportedOlderCopy;

    // Why the member serves no requests; null while it does.
    private volatile Exception? _halt;

    private bool LacksInitialState => _resources.Snapshots.Current is null && _resources.Initial.IsMissing;

    /// <summary>A member of a recovered cluster fetches the backup that the genesis names before it executes a block.</summary>
    private bool AwaitsInitialState()
    {
        if (!LacksInitialState)
        {
            return false;
        }

        // Stored blocks may have removed initial members, which must not be served. Such a member fetches from its bootstrap nodes.
        if (_resources.Blocks.Next == 1)
        {
            AdmitKeys(_executor.Chain);
        }

        if (_fetching.IsCompleted && NextPeer() is { } peer)
        {
            _fetching = Task.Run(() => FetchAsync(_sync.FetchInitialStateAsync(peer)));
        }

        return true;
    }

    private void Recover()
    {
        if (!_hasStarted)
        {
            _log.WaitForReader();
            _hasStarted = true;
        }

        _checkpoints.Clear();
        _executor.Restore(_resources.TakeSnapshot());
        Link.Cluster.Member = _executor.OwnerOf(OwnKey);
        var blocks = _resources.Blocks;
        while (_executor.Chain.Height is var height && height < blocks.Next)
        {
            _stop.Token.ThrowIfCancellationRequested();
            if (blocks.Read(height) is not { } stored)
            {
                // No peer can replace the later blocks. The last one may be an interrupted write, which was never acknowledged.
                if (_isOffline && height + 1 < blocks.Next)
                {
                    throw new InvalidDataException($"Block {height} is corrupt. Back up another member, or start this one to discard the blocks from there.");
                }

                MemberLog.BlockDiscarded(_logger, height);
                blocks.Truncate(height);
                break;
            }

            var certified = stored.Decode();
            if (_executor.Chain.Mismatch(certified.Block.Header) is { } field)
            {
                throw Diverged(certified.Block.Header, field);
            }

            Execute(certified, stored);
            if (NowMs >= _maintainAtMs)
            {
                Maintain();
            }
        }

        _isNew = blocks.Next == 1;
        StartNode();
        Admit();
    }

    private void StartNode()
    {
        var config = new TendermintConfig
        {
            // Lease time loses nothing to a faulty proposer if the slack covers two timeouts.
            ProposeTimeoutMs = _genesis.State.SlackMs / 2,
            CatchesUpBeforeSigning = _node?.IsJoining ?? true,
            Censors = record => Misbehavior == Misbehavior.Censor && record.Signer != OwnKey,
        };
        var (signer, signing) = (_resources.Signer, _resources.Signing);
        _node = new TendermintNode(config, _executor.Chain, signing?.Last, signer, signer, NowMs)
        {
            IsVoting = signing is not null,
            FirstHeight = _resources.Blocks.First,
        };
        _submittedNumber = null;
        foreach (var link in _network.Links)
        {
            _node.Connected(link.Key);
        }
    }

    private void Maintain()
    {
        _maintainAtMs = NowMs + MaintenanceMs;
        if (_halt is null)
        {
            _checkpoints.Advance();
        }

        ForgetPardoned();
        if (_node is { } node)
        {
            _log.Trim(before: (_resources.Snapshots.Current?.File.Height ?? 0) + 1);
            node.FirstHeight = _resources.Blocks.First;
            node.ExpireEvidence(OldestEvidenceHeight);
            if (node.ForgottenVote is { } forgotten && !_hasReportedOlderCopy)
            {
                _hasReportedOlderCopy = true;
                MemberLog.OlderCopy(_logger, forgotten.Height);
            }

            if (_status is { Phase: MemberPhase.Running, HasQuorum: true, Member: { } member })
            {
                (_isNew, _fetchFailure) = (false, null);
                ReportEvidence();
                if (node.Chain.Validators.IndexOf(OwnKey) is >= 0 and var position)
                {
                    _checkpoints.Report(member, position);
                }
            }

            // One peer's word suffices for a new member, because few of the initial keys may still be in use. The snapshot is verified.
            if (_fetching.IsCompleted && (node.NeedsSnapshot || (_isNew && node.HighestPeerHeight > node.Height + MinSkippedBlocks)) && NextPeer() is { } peer)
            {
                var minHeight = node.Height + (node.NeedsSnapshot ? 0 : MinSkippedBlocks);
                _fetching = Task.Run(() => FetchAsync(FetchSnapshotAsync(peer, minHeight)));
            }
        }

        PublishStatus();
    }

    /// <summary>Peers take turns, so a faulty one delays a download by one attempt.</summary>
    private PeerConnection? NextPeer() => _network.Links.OrderBy(link => link.Stream.Peer).ToArray() is [_, ..] links
        ? links[(uint)Interlocked.Increment(ref _fetchTurn) % links.Length].Stream.Connection
        : null;

    private async Task FetchSnapshotAsync(PeerConnection peer, long minHeight)
    {
        if (await _sync.FetchSnapshotAsync(peer, minHeight) is { } snapshot)
        {
            Post(() => Install(snapshot, peer.Peer));
        }
    }

    private async Task FetchAsync(Task transfer)
    {
        try
        {
            await transfer;
        }
        catch (IOException error) when (!_stop.IsCancellationRequested)
        {
            if (_fetchFailure != error.Message)
            {
                MemberLog.SnapshotFailed(_logger, error.Message);
            }

            _fetchFailure = error.Message;
        }

        await Task.Delay(FetchPause, _stop.Token);
    }

    private void Install(LoadedSnapshot snapshot, PeerId source)
    {
        if (_node is null || snapshot.Chain.Height <= _executor.Chain.Height)
        {
            Disk.Delete(snapshot.Source.File.Path);
            return;
        }

        // An adopted snapshot is served immediately, so the keys that were removed before it lose their access first.
        AdmitKeys(snapshot.Chain);
        _checkpoints.Clear();
        Persist(() => _resources.Snapshots.Adopt(snapshot.Source));
        _resources.Blocks.Reset(snapshot.Chain.Height);
        _executor.Restore(snapshot);
        _node.FirstHeight = snapshot.Chain.Height;
        _node.Restore(snapshot.Chain);
        Admit();
        (_isNew, _fetchFailure) = (false, null);
        MemberLog.SnapshotInstalled(_logger, snapshot.Source.File.Height, source.ToString());
    }

    private DivergedException Diverged(Header committed, string field) => field == nameof(Header.Results)
        ? new(committed.Height - 1, _executor.FirstIndex, "Its results differ from those that a quorum signed.") { Agreed = committed }
        : new(committed.Height - 1, _executor.FirstIndex, $"The field {field} of header {committed.Height} does not continue its chain.");

    /// <summary>Discards the mirror, so that no request is answered from a state that may be wrong. The member stays connected and reports why.</summary>
    private void Halt(Exception error)
    {
        (_node, _halt) = (null, error);
        Link.Halt();
        Admit();
        PublishStatus();
        MemberLog.Halted(_logger, _status.Problem!, error is DivergedException or NotSupportedException ? null : error);
        if (error is DivergedException { Agreed: not null } diverged)
        {
            var results = _executor.Results.Encoded;
            _ = Task.Run(() => LocateAsync(diverged, results));
        }
    }

    /// <summary>Narrows a divergence from a block to an entry.</summary>
    private async Task LocateAsync(DivergedException diverged, ReadOnlyMemory<byte> ownResults)
    {
        for (var attempt = 0; attempt < MaxLocateAttempts && _halt == diverged && !_stop.IsCancellationRequested; attempt++)
        {
            if (NextPeer() is { } peer && await _sync.FetchResultsAsync(peer, diverged.Agreed!) is { } agreed)
            {
                var located = new DivergedException(diverged.Height, BlockResults.FirstDifference(ownResults, agreed) ?? diverged.Entry, diverged.Message);
                Post(() => _halt = _halt == diverged ? located : _halt);
                return;
            }

            await Task.Delay(FetchPause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
