using Quorate.Byzantine.Storage;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Node.Access;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Engine;

/// <summary>Builds receipts from the block store, and remembers where this gateway's recent requests got their results.</summary>
internal sealed class Receipts
{
    public const int KeptRequests = 1 << 16;

    /// <summary>How many blocks are searched for the earlier parts of a batch.</summary>
    private const int MaxSearchedBlocks = 1024;

    private readonly ClusterClient _cluster;
    private readonly BlockStore _blocks;
    private readonly BlockExecutor _executor;

    // Guarded by the client's lock.
    private readonly (long Request, ReceiptId Id)[] _recent = new (long, ReceiptId)[KeptRequests];
    private readonly Dictionary<long, List<long>> _waiting = [];

    public Receipts(ClusterClient cluster, BlockStore blocks, BlockExecutor executor)
    {
        (_cluster, _blocks, _executor) = (cluster, blocks, executor);
        cluster.Applied += Remember;
        cluster.Changed += change =>
        {
            if (change.Restored)
            {
                _waiting.Clear();
            }
        };
    }

    /// <summary>During a replay, the changes of members that lead to later stored headers are not known yet.</summary>
    private long LastHeader => Math.Min(_blocks.Next - 1, _executor.Chain.Height);

    public ReceiptId? Locate(long request) =>
        _cluster.Peek<ReceiptId?>(_ => request > 0 && _recent[request % KeptRequests] is var (known, id) && known == request ? id : null);

    public async Task<Receipt?> CreateAsync(ReceiptId id, CancellationToken cancel)
    {
        if (id.Index <= 0 || id.Ticket <= 0)
        {
            return null;
        }

        // Each linearizable read adds a block. The first reaches an entry that only other members have applied, and the second commits its result.
        for (var reads = 0; reads < 2 && !(_blocks.HeightOf(id.Index) < LastHeader || id.Index <= _blocks.FirstIndex); reads++)
        {
            await _cluster.ReadAsync(state => state.AppliedIndex, cancel);
        }

        if (Prove(id) is not { } result)
        {
            return null;
        }

        var request = id.Ticket is { } ticket ? Prove(new ReceiptId(ticket)) : null;
        return Receipt.Create(_executor.Changes, result, FindCommand(request ?? result), request);
    }

    private ResultProof? Prove(ReceiptId id) => _blocks.HeightOf(id.Index) is { } height && _blocks.Read(height + 1) is { } next && next.Decode() is var signed
        ? BlockResults.Prove(next.Results, id, new SignedHeader(signed.Block.Header, signed.Certificate))
        : null;

    /// <summary>A leaf holds only the hash of its command. The command is in a record of the same block.</summary>
    private ReadOnlyMemory<byte>? FindCommand(ResultProof proof)
    {
        if (ResultLeaf.Decode(proof.Leaf) is CommandLeaf leaf)
        {
            var height = proof.Header.Header.Height - 1;
            foreach (var (signer, last) in SubmissionsOf(height).Where(each => each.Submission.IsLast).OrderBy(each => each.Submission.Offset))
            {
                foreach (var command in CommandsOf(signer, last, height).Where(command => Hash.Of(command.Span) == leaf.CommandHash))
                {
                    return command;
                }
            }
        }

        return null;
    }

    private ReadOnlyMemory<byte>[] CommandsOf(PublicKey signer, Submission last, long height)
    {
        var (first, parts) = (last, new List<ReadOnlyMemory<byte>> { last.Part });
        for (var earlier = height; first.Offset > 0 && earlier > height - MaxSearchedBlocks && earlier >= _blocks.First; earlier--)
        {
            foreach (var (_, part) in SubmissionsOf(earlier).Where(each => each.Signer == signer).Reverse())
            {
                if (first.Offset > 0 && part.Writer.Id == first.Writer.Id && part.Number == first.Number - 1)
                {
                    parts.Insert(0, (first = part).Part);
                }
            }
        }

        try
        {
            var batch = parts.Count == 1 ? last.Part : parts.SelectMany(part => part.ToArray()).ToArray();
            return new ByteReader(batch).List((ref each) => each.Bytes());
        }
        catch (FormatException)
        {
            return [];
        }
    }

    private IEnumerable<(PublicKey Signer, Submission Submission)> SubmissionsOf(long height) =>
        from record in _blocks.Read(height)?.Decode().Block.Records ?? []
        let submission = Submission.TryDecode(record.Payload)
        where submission is not null
        select (record.Signer, submission);

    private void Remember(AppliedEntry applied)
    {
        var index = applied.Entry.Index.Value;
        if (applied.IsOwn)
        {
            Remember(applied.Request.Number, new ReceiptId(index));
            if (applied.Result is IQueuedResult queued)
            {
                _waiting.TryAdd(queued.Ticket, []);
                _waiting[queued.Ticket].Add(applied.Request.Number);
            }
        }

        for (var i = 0; i < applied.Events.Count && _waiting.Count > 0; i++)
        {
            if (applied.Events[i] is IWaitEnded ended && _waiting.Remove(ended.Ticket, out var requests))
            {
                foreach (var request in requests)
                {
                    Remember(request, new ReceiptId(index, ended.Ticket));
                }
            }
        }
    }

    private void Remember(long request, ReceiptId id) => _recent[request & (KeptRequests - 1)] = (request, id);
}
