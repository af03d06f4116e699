namespace Quorate.Core.StateMachine;

/// <summary>
/// What the items of the replicated state count for, in bytes of memory: names and values as they are, and a flat share for the objects around them.
/// It follows from what a snapshot holds and from nothing else, so that every replica counts the same, however it came by its state.
/// </summary>
internal static class StateSize
{
    /// <summary>An item's object, its places in the tree and in the indexes beside it.</summary>
    public const int Item = 256;

    /// <summary>An item with a name of its own, without its value.</summary>
    public static long Of(string name) => OfName(name.Length);

    /// <summary>As <see cref="Of"/>, for a name of this many UTF-16 code units.</summary>
    public static long OfName(int length) => Item + (2L * length);
}

/// <summary>A count that several collections share.</summary>
internal sealed class ByteCount
{
    public long Bytes { get; set; }
}
