using System.Diagnostics;

namespace Quorate.Gateway.Consortium.Anchoring;

/// <param name="Anchors">In the order of mining.</param>
/// <param name="IsLagging">The endpoint's logs omit the account's newest anchors.</param>
internal sealed record AnchorHistory(List<MinedAnchor> Anchors, bool IsLagging)
{
    /// <summary>The first anchor that does not begin after the one before it. That anchor and all later ones prove nothing.</summary>
    public MinedAnchor? Repeated => Anchors.Skip(1).Where((mined, before) => mined.Anchor.First <= Anchors[before].Anchor.Last).FirstOrDefault();
}

/// <summary>
/// One search for an account's anchors, from the newest nonce backwards. Endpoints index logs late, and limit the blocks of a query. The chain's state shows
/// which nonces have a log, so the search knows when a reply is incomplete, and when it can stop.
/// </summary>
internal sealed class AnchorSearch(EvmChain chain, (long Block, long Nonce) head, CancellationToken cancel)
{
    private const int NoncesPerQuery = 256;
    private const int MaxQueries = 100_000;
    private const int MaxLaggingAnchors = 16;

    /// <summary>Even a node that prunes keeps the state of this many blocks.</summary>
    private const int RecentBlocks = 64;

    private static readonly TimeSpan StateLifetime = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<long, AccountLog> _logs = [];
    private readonly Stopwatch _stateAge = Stopwatch.StartNew();
    private readonly LogQueryRange _range = new();
    private long _stateBlock = head.Block;
    private int _queries;

    /// <param name="newestOnly">Omits older anchors if that saves requests.</param>
    /// <exception cref="EvmChainException">A request failed, or the logs have a gap.</exception>
    public async Task<AnchorHistory> RunAsync(bool newestOnly)
    {
        var (later, lagging) = (default(AccountLog), 0);
        for (var nonce = head.Nonce - 1; nonce >= 0 && !(newestOnly && later?.Mined is not null); nonce--)
        {
            if (!_logs.ContainsKey(nonce) && await chain.HasLogAsync(nonce, await StateBlockAsync(), cancel)
                && !await FindAsync(nonce, later?.Block ?? head.Block) && (later is not null || ++lagging > MaxLaggingAnchors))
            {
                throw new EvmChainException($"The chain's logs omit the mined anchor with the nonce {nonce}.");
            }

            later = _logs.GetValueOrDefault(nonce) ?? later;
        }

        return new([.. _logs.Values.Select(log => log.Mined).OfType<MinedAnchor>()], lagging > 0);
    }

    /// <summary>Reads backwards from a block until the log of this nonce or of a lower one appears.</summary>
    private async Task<bool> FindAsync(long nonce, long to)
    {
        for (long? floor = null; to >= (floor ?? 0);)
        {
            var (from, logs) = await QueryAsync(nonce, to);
            Array.ForEach(logs, log => _logs[log.Nonce] = log);
            if (logs.Length > 0 || from == 0)
            {
                break;
            }

            (to, floor) = (from - 1, floor ?? await FloorAsync(nonce));
        }

        return _logs.ContainsKey(nonce);
    }

    private async Task<(long From, AccountLog[] Logs)> QueryAsync(long nonce, long to)
    {
        while (++_queries <= MaxQueries)
        {
            var from = Math.Max(to - _range.Blocks + 1, 0);
            try
            {
                var logs = await chain.LogsAsync((Math.Max(nonce - NoncesPerQuery + 1, 0), nonce), (from, to), cancel);
                _range.NoteAccepted();
                return (from, logs);
            }
            catch (EvmChainException error) when (error.IsRejection && from < to)
            {
                _range.NoteRejected(to - from + 1);
            }
        }

        throw new EvmChainException(
            $"The anchors were not found with {MaxQueries} queries of {_range.Blocks} blocks. Use an endpoint that allows longer ranges.");
    }

    /// <summary>Keeps the search for a recent log that is not indexed yet from reading the whole chain.</summary>
    private async Task<long> FloorAsync(long nonce)
    {
        try
        {
            return await StateBlockAsync() - RecentBlocks is > 0 and var recent && await chain.NonceAsync(recent, cancel) <= nonce ? recent : 0;
        }
        catch (EvmChainException error) when (error.IsRejection)
        {
            return 0;
        }
    }

    /// <summary>A block that is not before the head, and whose state is not pruned yet. With "latest", a lagging server would use an older one.</summary>
    private async Task<long> StateBlockAsync()
    {
        if (_stateAge.Elapsed > StateLifetime)
        {
            _stateBlock = Math.Max(_stateBlock, await chain.CallAsync("eth_blockNumber", [], EvmChain.Number, cancel));
            _stateAge.Restart();
        }

        return _stateBlock;
    }
}
