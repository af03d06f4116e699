using System.Collections.Concurrent;
using System.Diagnostics;
using Quorate.Byzantine.Network;
using Quorate.Byzantine.Storage;
using Quorate.Core.Sequencing;
using Quorate.Logs.Links;
using Quorate.Logs.Logs;
using Quorate.Tendermint.Founding;

namespace Quorate.Byzantine.Engine;

/// <summary>
/// Runs a <see cref="TendermintNode"/> on one thread, and performs the work that it returns.
/// <code>
///   LogLink ──records──▶ TendermintNode ◀──messages──▶ MemberNetwork
///      ▲                   │ votes ─▶ SigningRecord, before they are sent
///      │                   │ blocks ─▶ BlockStore, before they are executed
///      └── BlockExecutor ◀─┘ results and members ─▶ the next header
/// </code>
/// </summary>
/// <remarks>Other threads reach it only through <see cref="Post"/>. Further files hold recovery, the status and fault injection.</remarks>
internal sealed partial class BlockEngine : IBlockEngine
{
    private const int MaxInputsPerStep = 256;
    private const int MaintenanceMs = 100;
    private const int GatherMs = 15;

    private static readonly TimeSpan DiskFullPause = TimeSpan.FromSeconds(1);

    private readonly Genesis _genesis;
    private readonly MemberResources _resources;
    private readonly ILogger _logger;
    private readonly BlockLog _log;
    private readonly BlockExecutor _executor;
    private readonly Checkpoints _checkpoints;
    private readonly MemberNetwork _network;
    private readonly StateSync _sync;
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<Action> _inbox = new();
    private readonly ManualResetEventSlim _wake = new(false, spinCount: 0);
    private readonly TaskCompletionSource _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lazy<Task> _disposal;
    private readonly bool _isOffline;

    // Null while the member replays its blocks, and after it has halted.
    private TendermintNode? _node;
    private long _maintainAtMs;
    private long? _submittedNumber;

    /// <param name="resources">Belong to the engine once this returns.</param>
    /// <exception cref="System.Net.Sockets.SocketException">The port cannot be bound.</exception>
    public BlockEngine(Genesis genesis, MemberOptions options, MemberResources resources)
    {
        (_genesis, _resources, _logger, _disposal) = (genesis, resources, options.Loggers.CreateLogger<ByzantineMember>(), new(StopAsync));
        _status = new MemberStatus { ClusterId = genesis.ClusterId.Value, Key = resources.Host.Id.ToString() };
        _network = new MemberNetwork(resources.Host, Post, OnReceived, _stop.Token);
        _sync = new StateSync(_network, resources.Snapshots, resources.Blocks, resources.Initial, _stop.Token);
        resources.Host.Handle(StateSync.Protocol, _sync.ServeAsync);
        _isOffline = options.IsOffline;
        if (!_isOffline)
        {
            _network.Start();
            MemberLog.Listening(_logger, _status.Key, _status.ClusterId, string.Join(", ", resources.Host.Addresses));
        }

        _log = new BlockLog(resources.Blocks, options.RetainedBytes, record => Post(() => Submit(record)), _stop.Token);
        Link = new LogLink(this, options.Link);
        _executor = new BlockExecutor(genesis, Link, _log, resources.Initial, resources.Signer, options.Link.Format);
        _checkpoints = new Checkpoints(resources.Snapshots, Link, options.Link.SnapshotBytes, _logger, _stop.Token);
        Receipts = new Receipts(Link.Cluster, resources.Blocks, _executor);
        new Thread(Run) { IsBackground = true, Name = "Consensus" }.Start();
    }

    public LogLink Link { get; }

    public Receipts Receipts { get; }

    /// <summary>An offline engine stops after it has replayed its blocks.</summary>
    public Task Replayed => _exited.Task;

    /// <summary>The height of the next block to store. Unlike the status, it is current.</summary>
    public long NextHeight => _resources.Blocks.Next;

    public Hash? HeaderHash(long height) => _resources.Blocks.Read(height)?.DecodeHeader().ComputeHash();

    public string Address => "the Byzantine cluster";

    public ICommandLog Commands => _log;

    public ICommandLog Snapshots => throw new NotSupportedException("Each member keeps its own snapshots.");

    private static long NowMs => Stopwatch.GetTimestamp() / (Stopwatch.Frequency / 1000);

    private PublicKey OwnKey => _resources.Signer.Key;

    public Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancel) => Task.FromResult<IReadOnlyList<string>>([]);

    public void OnApplyFailed(Exception error) => _log.Fail(error);

    public ValueTask DisposeAsync() => new(_disposal.Value);

    public void Dispose() => _disposal.Value.GetAwaiter().GetResult();

    private async Task StopAsync()
    {
        await _stop.CancelAsync();
        _wake.Set();
        await _exited.Task;
        await Task.WhenAll(_checkpoints.Idle, _fetching, _reporting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _resources.DisposeAsync();
    }

    private void Post(Action work)
    {
        _inbox.Enqueue(work);
        _wake.Set();
    }

    private void Run()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                Step();
            }
            catch (Exception) when (_stop.IsCancellationRequested)
            {
                // Stopping interrupts every wait.
            }
            catch (Exception error)
            {
                Halt(error);
            }

            if (_isOffline)
            {
                PublishStatus();
                break;
            }
        }

        _exited.SetResult();
    }

    private void Step()
    {
        if (_node is null && _halt is null && !AwaitsInitialState())
        {
            Recover();
        }

        _wake.Reset();
        _node?.Tick(NowMs);
        for (var taken = 0; taken < MaxInputsPerStep && _inbox.TryDequeue(out var work); taken++)
        {
            work();
        }

        if (_node is { } node)
        {
            if (GatherTime(node) is > 0 and var waitMs)
            {
                _wake.Wait(_inbox.IsEmpty ? waitMs : 0);
                return;
            }

            node.IsVoting = !_isOffline && _resources.Signing is not null && Misbehavior != Misbehavior.Abstain;
            for (var ready = node.TakeReady(); ready != Ready.Nothing && !_stop.IsCancellationRequested; ready = node.TakeReady())
            {
                Perform(node, ready);
            }

            if (node.Divergence is { } divergence)
            {
                throw Diverged(divergence.Block.Block.Header, divergence.Field);
            }
        }

        if (NowMs >= _maintainAtMs)
        {
            Maintain();
        }

        if (_inbox.IsEmpty && !_stop.IsCancellationRequested)
        {
            _wake.Wait((int)Math.Clamp((_node?.WakeAtMs ?? _maintainAtMs) - NowMs, 0, MaintenanceMs));
        }
    }

    /// <summary>Idle members all submit a record at the same wall time. The proposer briefly waits for them, so that they cost one block.</summary>
    private int GatherTime(TendermintNode node) =>
        NowMs - _lastBlockAtMs > LogPeer.Tick.TotalMilliseconds / 2 && node is { PendingRecords: > 0, Round: 0, CurrentStep: RoundStep.Propose }
        && node.Proposer.Key == OwnKey && node.PendingRecords <= _network.Links.Count
            ? GatherMs - (int)((DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + (GatherMs / 3)) % (long)LogPeer.Tick.TotalMilliseconds)
            : 0;

    private void Perform(TendermintNode node, Ready ready)
    {
        Send(ready.SendAtOnce);
        if (ready.Save is { } state)
        {
            Persist(() => _resources.Signing!.Save(state));
        }

        Send(ready.SendAfterSave);
        foreach (var evidence in ready.Evidence)
        {
            Keep(evidence, node.Chain.Validators);
        }

        if (ready.Decided is { } decided)
        {
            var stored = new StoredBlock(MessageCodec.Encode(decided), _executor.Results.Encoded);
            Persist(() => _resources.Blocks.Append(stored, _executor.Index));
            Execute(decided, stored);
            _lastBlockAtMs = NowMs;
            node.Tick(NowMs);
            node.Executed(decided.Block.Height, _executor.Chain.Results, _executor.Chain.NextValidators);
        }

        foreach (var range in ready.Serve)
        {
            Serve(range);
        }
    }

    private void Execute(CertifiedBlock certified, StoredBlock stored)
    {
        foreach (var (agreed, certificate) in _executor.Certificates(certified))
        {
            _checkpoints.Certify(agreed, certificate);
        }

        var (before, roster) = (_executor.Chain, _executor.Roster);
        _executor.Diverges = Misbehavior == Misbehavior.Diverge;
        _executor.Execute(certified);
        _checkpoints.Count(stored.Message.Length + stored.Results.Length, _executor.Marks, _executor.Chain);
        if (_node is not null && (before.Validators != _executor.Chain.Validators || roster != _executor.Roster))
        {
            Admit();
        }
    }

    /// <summary>Lets the current and the next members connect, and tells the link for which member it writes.</summary>
    private void Admit()
    {
        AdmitKeys(_executor.Chain);
        Link.WriteAs(_halt is null ? _executor.OwnerOf(OwnKey) : null);
    }

    private void AdmitKeys(ChainState chain) => _resources.Host.Admit(
        chain.Validators.Members.Concat(chain.NextValidators.Members).SelectMany(member => member.GatewayKeys.Append(member.Key)).Select(Keys.ToPeer));

    private void Send(IReadOnlyList<Outgoing> messages)
    {
        foreach (var (recipients, message) in Misbehavior == Misbehavior.Equivocate ? WithConflictingVotes(messages) : messages)
        {
            var outgoing = new OutgoingMessage(message, OwnKey);
            foreach (var recipient in recipients)
            {
                _network.Send(recipient, outgoing);
            }
        }
    }

    private void Serve(BlockRange range)
    {
        var bytes = 0;
        for (var height = range.From; height < range.From + range.Count && bytes < BlockRange.MaxBytes; height++)
        {
            if (_resources.Blocks.Read(height) is not { } block || !TrySend(block))
            {
                return;
            }

            bytes += block.Message.Length;
        }

        bool TrySend(StoredBlock block) => block.Message.Length < Outline.MinPayloadBytes
            ? _network.Send(range.To, block.Message)
            : _network.Send(range.To, new OutgoingMessage(block.Decode(), OwnKey));
    }

    /// <summary>The link repeats a record, with a new time, until it is read back. A copy is needed only if the first is neither pending nor applied.</summary>
    private void Submit(byte[] record)
    {
        var own = Submission.Decode(record)!;
        if (_node is { } node && !(own.Number == _submittedNumber && (node.HasOwnPendingRecord || Link.Writers.Any(HasApplied)))
            && node.Submit(Misbehavior == Misbehavior.LieAboutTime ? WithFalseTime(record) : record))
        {
            _submittedNumber = own.Number;
        }

        bool HasApplied(KnownWriter writer) =>
            writer.Member == _executor.OwnerOf(OwnKey) && writer.Last.Writer.Id == own.Writer.Id && writer.Last.Number >= own.Number;
    }

    private void OnReceived(PublicKey peer, IMessage? message)
    {
        if (message is null && _network.Find(peer) is null)
        {
            _node?.Disconnected(peer);
        }
        else if (message is null)
        {
            _node?.Connected(peer);
        }
        else if (message is not Evidence evidence || !IsPardoned(evidence))
        {
            _node?.Step(peer, message);
        }
    }

    /// <summary>While the disk is full, the member neither votes nor executes. It resumes when there is space.</summary>
    private void Persist(Action write)
    {
        for (var hasFailed = false; ; hasFailed = true)
        {
            try
            {
                write();
                return;
            }
            catch (IOException error) when (error is WalDiskFullException || DiskErrors.IsDiskFull(error) || DiskErrors.IsOutOfFiles(error))
            {
                var problem = $"Cannot write to the data directory: {error.Message}";
                _status = _status with { Phase = MemberPhase.Failed, Problem = problem, HasQuorum = false, FaultTolerance = null };
                if (!hasFailed)
                {
                    MemberLog.Waiting(_logger, problem);
                }

                _stop.Token.WaitHandle.WaitOne(DiskFullPause);
                _stop.Token.ThrowIfCancellationRequested();
            }
        }
    }
}
