using System.Threading.Channels;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Elections;
using Quorate.Node.Storage;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Operations.Archive;

/// <summary>
/// Two loops that never wait for each other: one moves the intake to the buffer on disk, the other the buffer to the database. Gateways that share a database take turns by an
/// election; without a quorum they go on buffering. See ADR 21.
/// </summary>
internal sealed partial class ArchiveWriter(ArchiveOptions options, ArchiveIntake intake, ArchiveStore store, Region region, GatewayId gateway, TimeProvider time, ILogger<ArchiveWriter> logger)
    : BackgroundService, IAsyncDisposable
{
    public const string Election = IRecordWriter.Election;

    private const string AwaitsQuorum = "The cluster has no quorum, so it cannot elect an archive writer.";

    /// <summary>More than a turn appends, so that rollups catch up.</summary>
    private const int MaxBatches = 2 * ArchiveDatabase.RollupBatches;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan UsualDelay = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LastTurn = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PruneInterval = TimeSpan.FromMinutes(10);

    private readonly Channel<ArchiveBuffer> _buffered = Channel.CreateBounded<ArchiveBuffer>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
    private readonly Channel<bool> _flushes =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    // How many flushes were requested, and how many of them the buffer and the database have reached.
    private long _flushesRequested;
    private long _flushesBuffered;
    private long _flushesWritten;

    private (List<BatchSeries> Series, List<RecordRow> Records)? _unbuffered;
    private ArchiveBuffer? _buffer;
    private long? _prunedAt;

    /// <summary>
    /// The number of the last batch in the database. After a wrong clock, numbers stay ahead of the time.
    /// </summary>
    private long _position;

    /// <summary>The time of that batch, in Unix milliseconds.</summary>
    private long _written = (File.Exists(BehindFile(options)) ? File.GetLastWriteTimeUtc(BehindFile(options)) : time.GetUtcNow()).ToUnixTimeMilliseconds();
    private string? _diskFailure;
    private string? _failure;
    private long _recoveredAt;
    private long _loggedGap;

    /// <summary>The number of batches that one transaction takes.</summary>
    private int _limit = MaxBatches;
    private List<ArchiveReach> _reach = [];

    /// <summary>The time from which this gateway's samples are overdue in the database; null if none are.</summary>
    public DateTimeOffset? DelayedSince
    {
        get
        {
            var written = WrittenUntil;
            return time.GetUtcNow() - written > options.Interval + UsualDelay ? written : null;
        }
    }

    /// <summary>The time of this gateway's last batch in the database.</summary>
    public DateTimeOffset WrittenUntil => DateTimeOffset.FromUnixTimeMilliseconds(_written);

    /// <summary>Whether the quorum has just returned, or the backlog has just shrunk, and nothing has failed.</summary>
    public bool IsRecovering => (_diskFailure ?? _failure) is null or AwaitsQuorum
        && time.GetElapsedTime(_recoveredAt) < options.Interval + Turn;

    public ArchiveStatus Status
    {
        get
        {
            var failure = _diskFailure ?? _failure;
            var written = WrittenUntil;
            var isBehind = options.Enabled && (failure is not null || time.GetUtcNow() - written > options.Interval + Turn);
            return new(!options.Enabled ? "none" : options.Connection is null ? "sqlite" : "postgresql", isBehind ? written : null, failure, _buffer?.Bytes ?? 0, options.BufferBytes)
            {
                Reach = _reach,
            };
        }
    }

    /// <summary>Writes the intake without waiting for the interval.</summary>
    /// <returns>The argument for <see cref="HasWritten"/>.</returns>
    public long Flush()
    {
        var flush = Interlocked.Increment(ref _flushesRequested);
        _flushes.Writer.TryWrite(true);
        return flush;
    }

    public bool HasWritten(long flush) => Interlocked.Read(ref _flushesWritten) >= flush;

    /// <summary>Also where it was not stopped first, the last batch is on disk afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        await StopAsync(limit.Token);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!options.Enabled)
        {
            return;
        }

        store.FoundCorrupt += new CorruptionLog(intake, region.Id, time, logger).Report;
        try
        {
            await Task.WhenAll(BufferAsync(stoppingToken), WriteAsync(stoppingToken));
        }
        catch (OperationCanceledException) when (options.Connection is null && _buffer is not null)
        {
            // If this fails, the next start writes the samples from the buffer.
            Task storing = store.UseAsync((database, cancel) => StoreAsync(database, null, cancel), LastTurn, default);
            await storing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Is there while the database is behind, dated since when: a restart does not forget it.</summary>
    private static string BehindFile(ArchiveOptions options) => Path.Combine(options.Directory, "behind");

    /// <summary>Once more when the gateway stops.</summary>
    private async Task BufferAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            await AwaitIntervalOrFlushAsync(stop);
            try
            {
                // A batch that is repeated after a failure was taken before the latest flushes.
                var flushes = _unbuffered is null ? Interlocked.Read(ref _flushesRequested) : _flushesBuffered;
                _buffer ??= new ArchiveBuffer(Path.Combine(options.Directory, "buffer"), options.BufferBytes);
                var (series, records) = _unbuffered ??= intake.Take(region.Id, time.GetUtcNow());
                _buffer.Append(time.GetUtcNow(), series, records);
                (_unbuffered, _diskFailure) = (null, null);
                Interlocked.Exchange(ref _flushesBuffered, flushes);
                _buffered.Writer.TryWrite(_buffer);

                // Only this loop uses the file, because Windows cannot delete it while it is open.
                if (_failure is null && DelayedSince is null)
                {
                    Disk.Delete(BehindFile(options));
                }
                else
                {
                    using var mark = Disk.OpenHandle(BehindFile(options), FileMode.OpenOrCreate, FileAccess.Write);
                    File.SetLastWriteTimeUtc(mark, DateTime.UnixEpoch.AddMilliseconds(_written));
                }
            }
            catch (Exception error)
            {
                Fail(ref _diskFailure, error);
            }
        }
    }

    private async Task AwaitIntervalOrFlushAsync(CancellationToken stop)
    {
        using var interval = new CancellationTokenSource(options.Interval, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, interval.Token);
        Task flush = _flushes.Reader.ReadAsync(end.Token).AsTask();
        await flush.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WriteAsync(CancellationToken stop)
    {
        var pause = options.Interval;
        await foreach (var buffer in _buffered.Reader.ReadAllAsync(stop))
        {
            try
            {
                var flushes = Interlocked.Read(ref _flushesBuffered);
                long before;
                do
                {
                    before = _position;
                    var writtenBefore = _written;
                    var began = time.GetTimestamp();
                    await TakeTurnAsync(stop);
                    await MaintainAsync(stop);
                    var wasFast = time.GetElapsedTime(began) < Turn / 2;
                    _limit = Math.Min(wasFast ? 2 * _limit : _limit + 1, MaxBatches);
                    if (_written - writtenBefore > time.GetElapsedTime(began).TotalMilliseconds)
                    {
                        _recoveredAt = time.GetTimestamp();
                    }

                    (_failure, pause) = (null, options.Interval);
                }
                while (_position != before && _position < buffer.Last);
                Interlocked.Exchange(ref _flushesWritten, flushes);

                // Nobody restores the file beside the buffer without the buffer.
                buffer.Trim(options.Connection is null ? _position : 0);
            }
            catch (NoQuorumException)
            {
                // The database has not failed, so the next batch tries again without a backoff.
                _failure = AwaitsQuorum;
                _recoveredAt = time.GetTimestamp();
            }
            catch (Exception error)
            {
                stop.ThrowIfCancellationRequested();
                Fail(ref _failure, error);

                // An equally large transaction could time out forever.
                _limit = 1;
                await Task.Delay(pause, time, stop);
                pause = Backoff.Next(pause, LongestRetry);
            }
        }
    }

    /// <summary>In Byzantine mode each member has an archive of its own.</summary>
    private string OwnElection() => region.Cluster.Peek(state => state.LocalMember) is { } member ? ConsortiumTable.PrivatePrefix(member) + Election : Election;

    private async Task TakeTurnAsync(CancellationToken stop)
    {
        // Who cannot reach the database finds out here, and does not keep the others waiting.
        await store.UseAsync((_, _) => Task.FromResult(true), Turn, stop);
        var fence = options.Connection is null ? null : await CampaignAsync(stop);
        try
        {
            _position = await store.UseAsync(
                async (database, cancel) =>
                {
                    // First, since it may be what a full database needs.
                    await PruneIfDueAsync(database, cancel);
                    return await StoreAsync(database, fence, cancel);
                },
                Turn,
                stop);
            _written = TimeOf(_position).ToUnixTimeMilliseconds();
        }
        finally
        {
            if (fence is not null)
            {
                await region.Cluster.ExecuteAsync(
                    new ElectionResign(OwnElection(), gateway.Value, fence.Value), WriteOptions.None, CancellationToken.None);
            }
        }
    }

    private async Task PruneIfDueAsync(ArchiveDatabase database, CancellationToken cancel)
    {
        var now = time.GetTimestamp();
        var elapsed = time.GetElapsedTime(_prunedAt ?? now, now);
        if (_prunedAt is null || elapsed >= PruneInterval)
        {
            _prunedAt = now;
            await database.PruneAsync(time.GetUtcNow(), elapsed, options.Days, cancel);
        }
    }

    private DateTimeOffset TimeOf(long batch) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(batch, time.GetUtcNow().ToUnixTimeMilliseconds()));

    private Task<long> StoreAsync(ArchiveDatabase database, PositionRow? fence, CancellationToken cancel) =>
        database.AppendAsync(gateway.Value, fence, after => WithGaps(_buffer!.After(after, _limit), after), cancel);

    /// <summary>It follows the turn, so that other gateways can append during a rollup.</summary>
    private async Task MaintainAsync(CancellationToken stop) => _reach = await store.UseAsync(
        async (database, cancel) =>
        {
            if (await database.IsRollupDueAsync(cancel))
            {
                await database.RollUpAsync(_limit, cancel);
            }

            return await database.ReachAsync(cancel);
        },
        Turn,
        stop);

    /// <summary>Candidates lead in the order in which they came, each for a turn at most.</summary>
    private async Task<PositionRow> CampaignAsync(CancellationToken stop)
    {
        var campaign = new ElectionCampaign(OwnElection(), gateway.Value, "null"u8.ToArray(), (long)Turn.TotalMilliseconds, null);
        var began = time.GetTimestamp();
        while (true)
        {
            switch (await region.Cluster.ExecuteAsync(campaign, WriteOptions.None, stop))
            {
                case CommandResult.ElectionStanding { Token: { } token }:
                    return new PositionRow($"fence {region.Cluster.Peek(state => state.Nodes.Cluster)}", token);
                case CommandResult.ElectionStanding standing when time.GetElapsedTime(began) > 2 * Turn:
                    throw new InvalidOperationException($"{standing.Leader} has not resigned from the election {campaign.Name}.");
                case CommandResult.ElectionStanding:
                    await Task.Delay(options.Interval / 10, time, stop);
                    break;
                case var refusal:
                    throw new InvalidOperationException($"The cluster cannot elect an archive writer: {refusal.GetType().Name}.");
            }
        }
    }

    private List<ArchiveBatch> WithGaps(List<ArchiveBatch> batches, long position)
    {
        foreach (var batch in batches)
        {
            if (batch.Previous > position)
            {
                var from = TimeOf(position);
                var to = TimeOf(batch.Previous);
                var code = position > 0 ? "archive.buffer_lost" : "archive.buffer_lost_before";
                var lost = CodedMessage.Of(code, ("gateway", gateway.Value), ("from", position > 0 ? $"{from:u}" : null), ("to", $"{to:u}"));
                batch.Records.AddRange(ArchiveIntake.Gap(region.Id, to, lost));
                if (_loggedGap != batch.Previous)
                {
                    _loggedGap = batch.Previous;
                    BatchesLost(logger, position, batch.Previous);
                }
            }

            position = batch.Number;
        }

        return batches;
    }

    /// <summary>Whatever goes wrong here, the gateway goes on: it is shown, and logged once.</summary>
    private void Fail(ref string? failure, Exception error)
    {
        if (failure is null)
        {
            NotWritten(logger, error.Message);
        }

        failure = error.Message;
    }

    [LoggerMessage(3270, LogLevel.Warning, "Cannot write to the archive; retrying: {Problem}")]
    private static partial void NotWritten(ILogger logger, string problem);

    [LoggerMessage(3272, LogLevel.Warning,
        "The archive lacks the batches after {Position} up to {Last}. Their files in the buffer are corrupt or gone.")]
    private static partial void BatchesLost(ILogger logger, long position, long last);
}
