using Quorate.Core.Sequencing;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Engine;

// Fault injection.
internal sealed partial class BlockEngine
{
    // For each key, the last height of an injected equivocation that has ended.
    private readonly Dictionary<PublicKey, long> _pardons = [];

    public Misbehavior Misbehavior
    {
        get => _network.Misbehavior;
        set
        {
            var previous = _network.Misbehavior;
            _network.Misbehavior = value;
            if (previous == Misbehavior.Diverge && value != previous)
            {
                Post(Reload);
            }
        }
    }

    /// <summary>Has a diverged member rebuild its state from its snapshot and blocks.</summary>
    public void ReloadIfDiverged() => Post(() =>
    {
        if (_halt is DivergedException)
        {
            Reload();
        }
    });

    /// <summary>Deletes the evidence of an injected equivocation, so that the drill can end and be repeated.</summary>
    public void Pardon(PeerId key, long untilHeight) => Post(() =>
    {
        _pardons[key.ToKey()] = untilHeight;
        _resources.Evidence.Remove(key.ToString());
    });

    private static byte[] WithFalseTime(byte[] record)
    {
        var honest = Submission.Decode(record)!;
        return (honest with { ElapsedMs = TimeSpan.MillisecondsPerDay, WallMs = honest.WallMs + TimeSpan.MillisecondsPerDay }).Encode();
    }

    private bool IsPardoned(Evidence evidence) => _pardons.TryGetValue(evidence.Signer, out var height) && evidence.First.Height <= height;

    /// <summary>The core reports a key only once, so it is replaced when no vote of a pardoned height can reach it any more.</summary>
    private void ForgetPardoned()
    {
        if (_node is { } node && node.Evidence.Any(evidence => IsPardoned(evidence) && node.Height > _pardons[evidence.Signer] + 1))
        {
            StartNode();
        }
    }

    private void Reload()
    {
        (_node, _halt) = (null, null);
        Link.Halt();
        PublishStatus();
    }

    private IEnumerable<Outgoing> WithConflictingVotes(IReadOnlyList<Outgoing> messages)
    {
        foreach (var outgoing in messages)
        {
            yield return outgoing;
            if (outgoing.Message is Vote vote && vote.Signer == OwnKey)
            {
                yield return outgoing with { Message = (vote with { Block = Hash.Of(vote.Block.ToArray()) }).Sign(_genesis.Hash, _resources.Signer) };
            }
        }
    }
}
