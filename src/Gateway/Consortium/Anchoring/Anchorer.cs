using System.Diagnostics;
using System.Numerics;
using Nethereum.Signer;
using Nethereum.Util;
using Quorate.Byzantine;
using Quorate.Gateway.Consortium.Governance;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Gateway.Consortium.Anchoring;

/// <summary>
/// Posts an anchor for the new blocks at each interval. The EVM chain is the only record of what is anchored, so a restart or a reorganization needs no
/// recovery. At most one transaction is pending, and the cluster never waits for this service.
/// </summary>
internal sealed partial class Anchorer : BackgroundService
{
    public const string ArchiveFile = "header-hashes";

    private static readonly TimeSpan CopyInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AuditTimeout = TimeSpan.FromMinutes(1);

    private readonly ConsortiumHost _host;
    private readonly AnchoringOptions _options;
    private readonly ILogger<Anchorer> _logger;
    private readonly EvmChain _chain;
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    /// <summary>The last height that was copied to the archive.</summary>
    private long _archived;
    private volatile string? _archiveFailure;
    private TimeSpan _due;
    private Posting? _posting;
    private (long Nonce, long Anchored) _seen;
    private bool _isAudited;
    private MinedAnchor? _repeated;

    public Anchorer(ConsortiumHost host, ClusterOptions cluster, ILogger<Anchorer> logger)
    {
        (_host, _options, _logger) = (host, cluster.Consortium!.Anchoring!, logger);
        var account = new EthECKey(_options.Key, isPrivate: true).GetPublicAddress();
        _chain = new EvmChain(_options.Url, account, Member.Genesis.Hash);
        Archive = new HeaderArchive(Path.Combine(cluster.DataDirectory, ArchiveFile));
        View = new AnchoringView(account, _options.ChainId, (long)_options.Interval.TotalMilliseconds, null, null, null, null, null);
    }

    public HeaderArchive Archive { get; }

    private ByzantineMember Member => _host.Own;

    private AnchoringView View
    {
        get => _host.Anchoring!;
        set => _host.Anchoring = value;
    }

    private TimeSpan Poll => _options.Interval < LongestPoll ? _options.Interval : LongestPoll;

    /// <summary>How long a transaction may be pending before that is a failure.</summary>
    private TimeSpan MiningTimeout => TimeSpan.FromSeconds(Math.Clamp(3 * _options.Interval.TotalSeconds, 10, 300));

    public override void Dispose()
    {
        base.Dispose();
        _chain.Dispose();
        Archive.Dispose();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(ArchiveAsync(stoppingToken), AnchorAsync(stoppingToken));

    [LoggerMessage(3490, LogLevel.Information, "Blocks up to {Height} are anchored by transaction {Transaction}.")]
    private static partial void LogAnchored(ILogger logger, long height, string transaction);

    [LoggerMessage(3491, LogLevel.Warning, "Anchoring failed and will be retried. {Cause}")]
    private static partial void LogFailure(ILogger logger, string cause);

    [LoggerMessage(3492, LogLevel.Critical, "This member's history does not contain the anchored block {Height}. No further anchor is posted.")]
    private static partial void LogConflict(ILogger logger, long height);

    [LoggerMessage(3493, LogLevel.Warning, "The account's older anchors were not checked for overlaps. {Cause}")]
    private static partial void LogNotAudited(ILogger logger, string cause);

    /// <summary>Each start copies all retained blocks again, which replaces hashes that a crash lost.</summary>
    private async Task ArchiveAsync(CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(CopyInterval, stop);
            try
            {
                var status = Member.Status;
                for (var height = Math.Max(_archived + 1, status.OldestHeight); height <= status.Height && !stop.IsCancellationRequested; height++)
                {
                    if (Member.HeaderHash(height) is { } header)
                    {
                        Archive.Write(height, header);
                    }

                    Volatile.Write(ref _archived, height);
                }

                _archiveFailure = null;
            }
            catch (Exception error)
            {
                _archiveFailure = $"Header hashes cannot be stored: {error.Message}";
            }
        }
    }

    private async Task AnchorAsync(CancellationToken stop)
    {
        for (var delay = CopyInterval; ;)
        {
            await Task.Delay(delay, stop);
            if (_archiveFailure is null && (Volatile.Read(ref _archived) == 0 || Member.Status.Phase is MemberPhase.Starting or MemberPhase.CatchingUp))
            {
                delay = CopyInterval;
                continue;
            }

            string? failure;
            try
            {
                (delay, failure) = _archiveFailure is { } cause ? (Poll, cause) : (await StepAsync(stop), null);
            }
            catch (Exception error)
            {
                stop.ThrowIfCancellationRequested();
                (delay, failure) = (Poll, error.Message);
            }

            if (failure is not null && failure != View.Failure)
            {
                LogFailure(_logger, failure);
            }

            View = View with { Failure = failure };
        }
    }

    /// <returns>The time until the next step.</returns>
    private async Task<TimeSpan> StepAsync(CancellationToken stop)
    {
        if (await _chain.CallAsync("eth_chainId", [], EvmChain.Number, stop) is var id && id != _options.ChainId)
        {
            throw new EvmChainException($"The chain has the id {id}, but {GatewaySettings.AnchoringChainId.Key} is {_options.ChainId}.");
        }

        var head = await _chain.HeadAsync(stop);
        if (_posting?.Nonce == head.Nonce)
        {
            return await SendAsync(_posting, stop);
        }

        var history = await _chain.AnchorsAsync(head, newestOnly: true, stop);
        var newest = history.Anchors.LastOrDefault();
        if (!history.IsLagging && !await AcceptAsync(newest, stop))
        {
            return _options.Interval;
        }

        if ((_repeated ??= history.Repeated ?? await AuditAsync(head, stop)) is { } repeated)
        {
            throw new EvmChainException($"Transaction {repeated.Transaction} anchored blocks from {repeated.Anchor.First} on for a second time, "
                + $"so verifiers ignore all later anchors of this account. Set {GatewaySettings.AnchoringKeyFile.Key} to a new key.");
        }

        var (anchored, wait) = (newest?.Anchor.Last ?? 0, _due - _clock.Elapsed);
        RequireCompleteLogs(head.Nonce, anchored, history.IsLagging);

        // A backlog of more than one anchor does not wait for the interval.
        var (archived, hasBacklog) = (Volatile.Read(ref _archived), _posting is { IsPartial: true } part && anchored >= part.Anchor.Last);
        _posting = null;
        if (wait > TimeSpan.Zero && !hasBacklog)
        {
            return wait;
        }

        Archive.Flush();
        if (Archive.Read(anchored + 1, archived) is not (var first, [_, ..] headers))
        {
            return Poll;
        }

        (_posting, _due) = (new Posting(Anchor.Of(first, headers), head.Nonce, first + headers.Length <= archived), _clock.Elapsed + _options.Interval);
        return await SendAsync(_posting, stop);
    }

    /// <summary>An endpoint's logs can lag behind its nonces. Anchoring the same blocks again would look like a rewritten history to every verifier.</summary>
    private void RequireCompleteLogs(long nonce, long anchored, bool isLagging)
    {
        _seen = nonce < _seen.Nonce || anchored >= _seen.Anchored
            ? (nonce, anchored)
            : throw new EvmChainException($"The chain's logs omit the mined anchor of block {_seen.Anchored}.");
        if (_posting is { } ended && anchored < ended.Anchor.First)
        {
            ended.MissedAt ??= _clock.Elapsed;
            isLagging |= _clock.Elapsed < _due || _clock.Elapsed - ended.MissedAt < MiningTimeout;
        }

        if (isLagging)
        {
            throw new EvmChainException("The chain has no anchor for the account's last transaction.");
        }
    }

    /// <summary>Searches all of the account's anchors for an overlap, once. An endpoint that cannot list old logs can still take new anchors.</summary>
    private async Task<MinedAnchor?> AuditAsync((long Block, long Nonce) head, CancellationToken stop)
    {
        if (_isAudited)
        {
            return null;
        }

        _isAudited = true;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(AuditTimeout);
        try
        {
            return (await _chain.AnchorsAsync(head, newestOnly: false, limit.Token)).Repeated;
        }
        catch (Exception error) when (error is EvmChainException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            LogNotAudited(_logger, error is EvmChainException ? error.Message : "The search took too long.");
            return null;
        }
    }

    /// <summary>Compares the account's newest anchor with the member's history, and publishes the result.</summary>
    private async Task<bool> AcceptAsync(MinedAnchor? newest, CancellationToken stop)
    {
        long? conflict = newest is not null && await ContradictsAsync(newest.Anchor, stop) ? newest.Anchor.Last : null;
        var accepted = conflict is null ? newest : null;
        if (conflict is { } height && height != View.ConflictHeight)
        {
            LogConflict(_logger, height);
        }
        else if (accepted is not null && accepted.Transaction != View.Transaction)
        {
            LogAnchored(_logger, accepted.Anchor.Last, accepted.Transaction);
        }

        View = View with { Height = accepted?.Anchor.Last, Transaction = accepted?.Transaction, PendingTransaction = null, ConflictHeight = conflict };
        return conflict is null;
    }

    /// <summary>A header that is neither retained nor archived cannot be compared.</summary>
    private async Task<bool> ContradictsAsync(Anchor anchor, CancellationToken stop)
    {
        if (anchor.Last <= Member.Status.Height)
        {
            var own = Member.HeaderHash(anchor.Last) ?? Archive.Read(anchor.Last, anchor.Last).Headers.FirstOrDefault(anchor.Header);
            return own != anchor.Header;
        }

        // After a linearizable read, the member has every block that was committed before it.
        await Member.Cluster.ReadAsync(state => state.AppliedIndex, stop);
        return Member.HeaderHash(anchor.Last) is { } header ? header != anchor.Header : anchor.Last > Member.Status.Height;
    }

    /// <summary>Sends the transaction unless the chain holds it at a sufficient price. A replacement has the same nonce, so only one is mined.</summary>
    private async Task<TimeSpan> SendAsync(Posting posting, CancellationToken stop)
    {
        var market = await _chain.CallAsync("eth_gasPrice", [], EvmChain.Number, stop);
        var isHeld = posting.Transaction is not null
            && await _chain.CallAsync("eth_getTransactionByHash", [posting.Transaction], found => found.ValueKind != JsonValueKind.Null, stop);
        var isStuck = posting.IsUnderpriced || _clock.Elapsed - posting.PricedAt > MiningTimeout;
        var (offer, isAtCeiling) = GasPrice.Offer(market, isHeld || posting.IsUnderpriced ? posting.Price : null, isStuck, _options.MaxGasPriceWei);
        posting.IsUnderpriced = false;
        if (offer is { } price)
        {
            await PostAsync(posting, price, stop);
        }

        return isAtCeiling ? throw new EvmChainException(
                $"The fee ceiling is reached: the transaction needs a gas price above {GatewaySettings.AnchoringMaxGasPrice.Key} ({_options.MaxGasPriceWei}).")
            : _clock.Elapsed - posting.PostedAt > MiningTimeout || posting.PostedAt is null
                ? throw new EvmChainException("The transaction was posted, but is not mined.")
            : Poll;
    }

    private async Task PostAsync(Posting posting, BigInteger price, CancellationToken stop)
    {
        var data = EvmChain.Hex(posting.Anchor.ToCode(Member.Genesis.Hash));
        var gas = await _chain.CallAsync("eth_estimateGas", [new { from = View.Account, data }], EvmChain.Number, stop);
        var signed = new LegacyTransactionSigner().SignTransaction(
            _options.Key, new BigInteger(_options.ChainId), "", BigInteger.Zero, new BigInteger(posting.Nonce), price, GasPrice.WithMargin(gas), data);
        try
        {
            await _chain.CallAsync("eth_sendRawTransaction", ["0x" + signed], _ => true, stop);
        }
        catch (EvmChainException error) when (error.Message.Contains("underpriced", StringComparison.OrdinalIgnoreCase))
        {
            (posting.Price, posting.IsUnderpriced) = (price, true);
            throw;
        }

        (posting.Transaction, posting.Price, posting.PricedAt) = ("0x" + Sha3Keccack.Current.CalculateHashFromHex(signed), price, _clock.Elapsed);
        posting.PostedAt ??= _clock.Elapsed;
        View = View with { PendingTransaction = posting.Transaction };
    }

    /// <param name="IsPartial">Later blocks were already archived, but did not fit into the anchor.</param>
    private sealed record Posting(Anchor Anchor, long Nonce, bool IsPartial)
    {
        public string? Transaction { get; set; }

        public BigInteger Price { get; set; }

        public TimeSpan PricedAt { get; set; }

        /// <summary>The chain rejected <see cref="Price"/> as too low, for example because it holds a transaction from before a restart.</summary>
        public bool IsUnderpriced { get; set; }

        public TimeSpan? PostedAt { get; set; }

        /// <summary>When its nonce was first found used without an anchor.</summary>
        public TimeSpan? MissedAt { get; set; }
    }
}
