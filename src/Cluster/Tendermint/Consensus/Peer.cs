using Quorate.Tendermint.Chain;

namespace Quorate.Tendermint.Consensus;

/// <summary>A connected process: what it has reported, and its messages for heights that this node has not reached.</summary>
internal sealed class Peer(PublicKey key)
{
    /// <summary>For each height of one response to a block request: the block, and a proposal with two votes.</summary>
    public const int MaxEarlyMessages = 4 * BlockRange.MaxCount;
    public const int MaxEarlyBytes = BlockRange.MaxBytes + MessageCodec.MaxBytes;

    // Unverified, by height and then in order of arrival.
    private readonly List<(long Height, IMessage Message)> _early = [];

    public PublicKey Key => key;

    public PublicKey[] Address { get; } = [key];

    /// <summary>Whether the key belongs to a member, and may therefore receive blocks and records.</summary>
    public bool IsAdmitted { get; set; }

    public long Height { get; set; }

    public long FirstHeight { get; set; } = 1;

    public bool IsVoting { get; set; } = true;

    /// <summary>The first report on this connection. It is later than every vote that this node signed before it started.</summary>
    public StatusMessage? FirstStatus { get; set; }

    public long HeardAtMs { get; set; }

    // The earliest times at which this node does more work for the peer.
    public long MutedUntilMs { get; set; } = long.MinValue;

    public long RepairAtMs { get; set; } = long.MinValue;

    public long RelayBlockAtMs { get; set; } = long.MinValue;

    public long ServeAgainAtMs { get; set; } = long.MinValue;

    /// <summary>The height after the last block that was served to the peer.</summary>
    public long ServedUntil { get; set; }

    public int EarlyMessages => _early.Count;

    public int EarlyBytes { get; private set; }

    /// <summary>Keeps a message for later. Over a limit, the highest heights are evicted, because they are needed last.</summary>
    public void Defer(long height, IMessage message)
    {
        var position = _early.Count;
        while (position > 0 && _early[position - 1].Height > height)
        {
            position--;
        }

        _early.Insert(position, (height, message));
        EarlyBytes += MessageCodec.SizeOf(message);
        while (_early.Count > MaxEarlyMessages || EarlyBytes > MaxEarlyBytes)
        {
            RemoveAt(_early.Count - 1);
        }
    }

    /// <summary>Removes the next deferred message of this height or a lower one.</summary>
    public IMessage? TakeDeferred(long height) => _early.Count > 0 && _early[0].Height <= height ? RemoveAt(0) : null;

    private IMessage RemoveAt(int position)
    {
        var message = _early[position].Message;
        _early.RemoveAt(position);
        EarlyBytes -= MessageCodec.SizeOf(message);
        return message;
    }
}
