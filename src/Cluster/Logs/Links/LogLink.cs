using Quorate.Core.Clocks;
using Quorate.Core.Raft;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Logs.Connections;
using Quorate.Logs.Logs;
using Quorate.Node.Access;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;

namespace Quorate.Logs.Links;

/// <summary>
/// Stands where the link to a leader would, and runs a <see cref="LogPeer"/> over the log of an engine.
/// <code>
///   ClusterClient ──propose──▶ LogPeer ──one record at a time──▶ etcd or Kafka ◀── other gateways
///        ▲ mirror                 │ Sequencer                          │
///        └────────entries─────────┴◀───────────every record────────────┘
/// </code>
/// </summary>
/// <remarks>The client calls with its own lock held, so it is never called with the gate held.</remarks>
public sealed partial class LogLink : INodeLink
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly ILogEngine _engine;
    private readonly LogLinkOptions _options;
    private readonly LogPeer _peer;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource<IReadOnlyList<string>> _prepared = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly DateTimeOffset _startedAt = DateTimeOffset.UtcNow;
    private readonly Task _running;

    // Held while the client is told that the link is up or down, so that it hears both in their order.
    private readonly Lock _telling = new();
    private volatile bool _isUp;
    private string? _failure;

    /// <param name="engine">Belongs to the link.</param>
    public LogLink(ILogEngine engine, LogLinkOptions options)
    {
        (_engine, _options) = (engine, options);
        _peer = new LogPeer(new WriterCard(Random.Shared.NextInt64(), options.Name, options.Format, options.QuotaBytes), ICommandLog.MaxPartBytes)
        {
            HeldFormat = options.HeldFormat,
        };
        Cluster = new ClusterClient([this], new ClusterClientOptions { Timeout = options.Timeout });
        Cluster.Changed += OnChanged;
        _running = Task.Run(RunAsync);
    }

    /// <summary>The cluster that runs on the log. Disposing of it ends the link.</summary>
    public ClusterClient Cluster { get; }

    /// <summary>Ends after the first attempt to check the engine's settings, with those that would lose data. Nothing is written until there are none.</summary>
    public Task<IReadOnlyList<string>> Prepared => _prepared.Task;

    /// <summary>Who keeps the log, as last heard.</summary>
    public LogHealth Health { get; private set; } = new([], 1);

    /// <summary>What went wrong last; null once a record was read back.</summary>
    public string? Failure
    {
        get => (_engine as IBlockEngine)?.Problem ?? _failure;
        private set => _failure = value;
    }

    /// <summary>From the first attempt to append a record until it is read back.</summary>
    public LatencyWindow RoundTrip { get; } = new();

    /// <summary>The processes that write the log now.</summary>
    public IReadOnlyList<KnownWriter> Writers => WithPeer(peer => peer.Log.Writers.Where(writer => peer.Log.Lease.Ms - writer.Lease.Ms <= Sequencer.PresentMs).ToList());

    /// <summary>Whether the members of a consortium keep the log, instead of a log backend.</summary>
    public bool HasMembers => _engine is IBlockEngine;

    /// <summary>The name of this process among the <see cref="Writers"/>.</summary>
    public string Name => _options.Name;

    public NodeId Id => Sequencer.Leader;

    public string Address => _engine.Address;

    public NodeStatus? Status => !_isUp ? null : WithPeer(peer => new NodeStatus(
        Id, RaftRole.Leader, Sequencer.Term, Leader: Id, VotedFor: Id, CommitIndex: peer.Log.Index, AppliedIndex: peer.Log.Index, LastIndex: peer.Log.Index, peer.Log.SnapshotIndex,
        Membership.Of([Id]), SinceLeader: TimeSpan.Zero, Members: [], RoundTrips: [], _startedAt, Fsync: default, InboxLength: 0, SaveQueueLength: 0, ApplyQueueLength: 0,
        HasRoom: true, Failure: null, Mark: null));

    private ILinkEvents Events => Cluster;

    int INodeLink.MaxCommandBytes => WithPeer(peer => peer.Member) is null ? int.MaxValue : Sequencer.MaxCommandBytes;

    /// <param name="address">Of an etcd or a Kafka.</param>
    public static LogLink Open(ConnectionString address, LogLinkOptions options) => new(LogDrivers.Installed.Open(address), options);

    /// <returns>Null when the cluster runs on nodes.</returns>
    public static LogLink? Of(ClusterClient cluster) => cluster.Links is [LogLink link] ? link : null;

    public void Propose(Term term, ReadOnlyMemory<byte> command, long number)
    {
        if (!WithPeer(peer => peer.Propose(number, command)))
        {
            Events.OnRefused(this, number, ProposeStatus.Overloaded);
        }
    }

    public void ReadIndex(long number) => WithPeer(peer => peer.ReadIndex(number));

    /// <summary>Publishes the hash of this process's state at a mark with its next records.</summary>
    public void ReportMark(long index, string hash) =>
        WithPeer(peer => peer.Card = peer.Card.MarkIndex > index ? peer.Card : peer.Card with { MarkIndex = index, MarkHash = hash });

    public void Flush(bool crowded) => _work.Beat();

    // It has one client, which hears every entry from the start.
    void INodeLink.Attach(ILinkEvents events)
    {
    }

    void INodeLink.Follow(LogIndex after)
    {
    }

    void INodeLink.Unfollow()
    {
    }

    Task<bool> INodeLink.TransferLeadershipAsync(NodeId target, CancellationToken cancel) => Task.FromResult(false);

    Task INodeLink.CampaignAsync(CancellationToken cancel) => Task.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        if (!_stop.IsCancellationRequested)
        {
            await _stop.CancelAsync();
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _snapshot;
            await (_engine is IBlockEngine blocks ? blocks.DisposeAsync() : ValueTask.CompletedTask);
            _engine.Dispose();
        }
    }

    private string Describe(Exception error) => error is OperationCanceledException or TimeoutException ? "The request timed out." : _engine.Describe(error);

    private async Task RunAsync()
    {
        await RetryAsync(async cancel =>
        {
            using var limit = Within(_options.Silence * 2);
            var problems = await _engine.PrepareAsync(limit.Token);
            _prepared.TrySetResult(problems);
            if (problems.Count > 0)
            {
                throw new IOException(string.Join(' ', problems));
            }
        });
        await _options.Start.WaitAsync(_stop.Token);
        var reading = _engine is IBlockEngine blocks ? ReadBlocksAsync(blocks, _stop.Token) : RetryAsync(ReadAsync);
        await Task.WhenAll(reading, RetryAsync(WriteAsync), WatchAsync(_stop.Token), CheckAsync(_stop.Token));
    }

    /// <summary>Until it succeeds or the link ends, with growing pauses.</summary>
    private async Task RetryAsync(Func<CancellationToken, Task> attempt)
    {
        for (var pause = FirstPause; ; pause = Backoff.Next(pause, LongestPause))
        {
            try
            {
                await attempt(_stop.Token);
                return;
            }
            catch (Exception error) when (!_stop.IsCancellationRequested)
            {
                (pause, Failure) = (Failure is null ? FirstPause : pause, Describe(error));
                _prepared.TrySetResult([]);
                await Task.Delay(pause, _stop.Token);
            }
        }
    }

    private async Task CheckAsync(CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                using var limit = Within(_options.Silence);
                Health = await _engine.CheckAsync(limit.Token);
            }
            catch (Exception) when (!cancel.IsCancellationRequested)
            {
                // While records come back, it was only the member that was asked.
                Health = _isUp ? Health : Health with { Copies = [.. Health.Copies.Select(copy => copy with { Leads = false, IsInSync = false })] };
            }

            await Task.Delay(CheckInterval, cancel);
        }
    }

    /// <summary>Tells the client. What was never sent goes back to it, so that it can say "nothing was changed".</summary>
    private void SetUp(bool isUp)
    {
        lock (_telling)
        {
            _isUp = isUp;
            if (Status is { } status)
            {
                Events.OnStatus(this, status);
                return;
            }

            Events.OnDown(this);
            Array.ForEach(WithPeer(peer => peer.Withdraw()), number => Events.OnRefused(this, number, ProposeStatus.NotLeader));
        }
    }

    private void OnChanged(MirrorChange change)
    {
        WithPeer(_ => (_due, _stateBytes) = (change.State.NextDue, change.State.Bytes));
        if (_engine is not IBlockEngine && change.Events.OfType<StateEvent.Marked>().LastOrDefault() is { } mark)
        {
            // Every process applies a record as a whole, so all stand at the same entry here.
            var state = change.State.Freeze();
            _ = Task.Run(() => ReportMark(mark.Index, state.Hash()));
        }
    }

    private CancellationTokenSource Within(TimeSpan time)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(time);
        return limit;
    }

    private T WithPeer<T>(Func<LogPeer, T> use)
    {
        lock (_gate)
        {
            return use(_peer);
        }
    }

    private void WithPeer(Action<LogPeer> use)
    {
        lock (_gate)
        {
            use(_peer);
        }
    }
}
